# What an application meets whose configuration comes from the store.

unit_row 'a store whose data was replaced gives its own values, and no former ones' config-source/microprofile LiveConfigTest#anotherStoreAtTheSameAddressReplacesAllValues
unit_row 'values appear in an application that started before the store' config-source/microprofile LiveConfigTest#anAbsentStoreCanBeCaughtUpWithLater
unit_row 'an application is told of every value that another store changes' config-source/microprofile ConfigChangedTest#anotherStoreIsAChangeOfAllThatDiffers
unit_row 'lists and maps follow the store' config-source/microprofile LiveConfigTest#listsAndMapsGrowAndShrink
unit_row 'a first connection is not called a return' config-source/microprofile LiveConfigTest#aFirstConnectionIsNotAReturn
unit_row 'keys with quotes, indexes and accents are what the same line in a file is' config-source/microprofile SameAsInAFileTest#namesOfKeys
unit_row 'expressions and their escape mean what they mean in a file' config-source/microprofile SameAsInAFileTest#expressionsAndTheirEscape
unit_row 'a byte order mark and the last line end are no part of a value' config-source/microprofile SameAsInAFileTest#valuesThatWereFiles
unit_row 'a value that is not text is named, and not shown' config-source/microprofile SameAsInAFileTest#whatIsNoTextIsNamedOnceAndLeftOut
unit_row 'with an empty prefix keys begin with the name of the application' config-source/microprofile SourceSettingsTest#anEmptyPrefixPutsTheApplicationsNameFirst
unit_row 'empty settings, blanks and letter case are read alike' config-source/microprofile SourceSettingsTest#blanksAndLetterCaseDoNotCount
unit_row 'a misspelled setting is told of' config-source/microprofile SourceSettingsTest#tellsOfSettingsThatDoNotExist
unit_row 'an unusable URL names the setting, and never the password' config-source/microprofile StoreAccessTest#anUnusableUrlNamesTheSetting
