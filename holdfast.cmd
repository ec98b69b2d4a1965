@echo off
rem Runs Holdfast on Windows. In a checkout, it builds on first use and when sources have changed.
rem
rem   JAVA_HOME                  Java 17 or newer; by default, the java.exe on the PATH
rem   HOLDFAST_OPTS, JAVA_OPTS   more options for the JVM; they come last and win
rem   HOLDFAST_BUILD=never       run what is built, even when sources are newer
setlocal EnableExtensions DisableDelayedExpansion

rem On its own command line, java.exe would expand wildcards and lose characters outside the code page.
set _HOLDFAST_ARGUMENTS=%*
set "_root=%~dp0"
set "_command=%~1"

set "_java="
for %%j in (java.exe) do set "_java=%%~$PATH:j"
if defined JAVA_HOME set "_java=%JAVA_HOME%\bin\java.exe"
if exist "%_java%" goto find_program
echo holdfast: needs Java 17 or newer; install one, or set JAVA_HOME to its directory 1>&2
exit /b 1

:find_program
rem This jar names the libraries of its own release, so those of an older one are never loaded.
set "_jar=%_root%app\quarkus-run.jar"
if exist "%_jar%" goto run
set "_jar=%_root%server\app\target\quarkus-app\quarkus-run.jar"
if "%HOLDFAST_BUILD%"=="never" if exist "%_jar%" goto run
"%_java%" -XX:TieredStopAtLevel=1 "%_root%server\app\src\build\BuildIfStale.java" "%_root%." "%_command%" <nul
if errorlevel 1 exit /b 1

:run
set "_options=-XX:TieredStopAtLevel=1"
if "%_command%"=="bench" set "_options="
if "%_command%"=="server" set "_options=-Xms20m -XX:NewSize=8m -XX:MaxNewSize=88m -XX:MaxRAMPercentage=60 -XX:+ExitOnOutOfMemoryError"
set "_options=%_options% -XX:+UseSerialGC -Dfile.encoding=UTF-8 -Dstdout.encoding=UTF-8 -Dstderr.encoding=UTF-8"
rem Netty and Quarkus need these from Java 24 on.
set "_options=%_options% --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow --add-opens=java.base/java.lang=ALL-UNNAMED"

rem Output is UTF-8, so the console is switched to it meanwhile. chcp would consume the standard input.
set "_code_page="
for /f "tokens=2 delims=:." %%p in ('chcp ^<nul') do set "_code_page=%%p"
if defined _code_page chcp 65001 <nul >nul
"%_java%" %_options% "-Dholdfast.home=%_root%." %JAVA_OPTS% %HOLDFAST_OPTS% -jar "%_jar%" _HOLDFAST_ARGUMENTS
set "_status=%ERRORLEVEL%"
if defined _code_page chcp %_code_page% <nul >nul
exit /b %_status%
