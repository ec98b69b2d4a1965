package io.holdfast.scenarios.markers;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.holdfast.harness.Encodings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;

/** Makes unique strings, and finds them again: as text, encoded and compressed. */
final class Markers {
  private static final String START = "zqmarker";
  private static final int RANDOM_LETTERS = 14;
  private static final byte[] ZEROS = new byte[4096];
  private static final String GZIP = "\u001f\u008b\u0008";
  private static final String ZIP = "PK\u0003\u0004";
  private static final List<String> ZLIB = List.of("x\u0001", "x^", "x\u009c", "x\u00da");

  /**
   * One unique string.
   *
   * @param way the request that carried it
   * @param stored whether the store is known to keep it
   */
  record Marker(String text, String application, String way, boolean stored) {}

  private final Random random;
  private final Set<String> tokens = new HashSet<>();
  private final List<Marker> all = new ArrayList<>();
  private final Map<String, Marker> byEncoding = new HashMap<>();

  Markers(Random random) {
    this.random = random;
  }

  Marker next(String application, String way, boolean stored) {
    StringBuilder text = new StringBuilder(START);
    random.ints(RANDOM_LETTERS, 'a', 'z' + 1).forEach(text::appendCodePoint);
    Marker marker = new Marker(text.toString(), application, way, stored);
    all.add(marker);
    Encodings.ALL.forEach(encoding -> byEncoding.put(encoding.apply(marker.text()), marker));
    return marker;
  }

  List<Marker> all() {
    return all;
  }

  /** Remembers a token that a member has issued. */
  void addToken(String token) {
    tokens.add(token);
  }

  /** The lines with a token or the start of a marker, because logs truncate what they quote. */
  List<String> inLog(String log) {
    return Stream.concat(Stream.of(START), tokens.stream())
        .flatMap(text -> Encodings.linesWith(text, log).stream())
        .toList();
  }

  static String passwordOf(String user) {
    return START + "-" + user;
  }

  Set<Marker> in(byte[] bytes) {
    String text = new String(bytes, 0, usedLength(bytes), ISO_8859_1);
    Set<Marker> found = new HashSet<>();
    for (UnaryOperator<String> encoding : Encodings.ALL) {
      int length = encoding.apply(START + "a".repeat(RANDOM_LETTERS)).length();
      for (int at : positions(text, encoding.apply(START))) {
        Marker marker = byEncoding.get(text.substring(at, Math.min(text.length(), at + length)));
        if (marker != null) {
          found.add(marker);
        }
      }
    }
    positions(text, GZIP).forEach(at -> found.addAll(in(unpack(bytes, at, GZIPInputStream::new))));
    positions(text, ZIP).forEach(at -> found.addAll(in(unpack(bytes, at, Markers::zipEntry))));
    for (String header : ZLIB) {
      positions(text, header)
          .forEach(at -> found.addAll(in(unpack(bytes, at, InflaterInputStream::new))));
    }
    return found;
  }

  /** Most of a WAL segment is preallocated, and need not be searched. */
  private static int usedLength(byte[] bytes) {
    int end = bytes.length;
    while (end >= ZEROS.length
        && Arrays.equals(bytes, end - ZEROS.length, end, ZEROS, 0, ZEROS.length)) {
      end -= ZEROS.length;
    }
    return end;
  }

  private static List<Integer> positions(String text, String wanted) {
    List<Integer> positions = new ArrayList<>();
    for (int at = text.indexOf(wanted); at >= 0; at = text.indexOf(wanted, at + 1)) {
      positions.add(at);
    }
    return positions;
  }

  @FunctionalInterface
  private interface Unpacker {
    InputStream open(InputStream packed) throws IOException;
  }

  private static InputStream zipEntry(InputStream packed) throws IOException {
    ZipInputStream zip = new ZipInputStream(packed, ISO_8859_1);
    zip.getNextEntry();
    return zip;
  }

  /** What can be unpacked from a position; most headers are there by chance. */
  private static byte[] unpack(byte[] bytes, int at, Unpacker unpacker) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    try (InputStream in = unpacker.open(new ByteArrayInputStream(bytes, at, bytes.length - at))) {
      in.transferTo(content);
      return content.toByteArray();
    } catch (ZipException | EOFException endOfReadablePart) {
      return content.toByteArray();
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /** The markers in the name and content of each file under a path. */
  Map<Path, Set<Marker>> inFiles(Path start) {
    Map<Path, Set<Marker>> found = new TreeMap<>();
    try {
      Files.walkFileTree(
          start,
          new SimpleFileVisitor<Path>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
              if (!attributes.isRegularFile()) {
                return FileVisitResult.CONTINUE;
              }
              try {
                Set<Marker> markers = in(Files.readAllBytes(file));
                markers.addAll(in(file.toString().getBytes(ISO_8859_1)));
                found.put(file, markers);
                return FileVisitResult.CONTINUE;
              } catch (IOException failure) {
                return visitFileFailed(file, failure);
              }
            }

            /** A running member may rename or delete a file after it was listed. */
            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure)
                throws IOException {
              if (failure instanceof NoSuchFileException && !file.equals(start)) {
                return FileVisitResult.CONTINUE;
              }
              throw failure;
            }
          });
    } catch (IOException failure) {
      throw new UncheckedIOException(failure);
    }
    return found;
  }
}
