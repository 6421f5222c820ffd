package dev.dcore.checks.pictures;

import java.awt.image.BufferedImage;
import java.awt.image.DataBuffer;
import java.awt.image.IndexColorModel;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.imageio.ImageIO;

/// Reduces a screenshot to a palette of 256 colours, which makes its file a third of the size.
final class Palette {
  private static final int COLOURS_MAX = 256;

  /// Two colours whose squared distance is below this value look the same at the edge of a letter.
  private static final int DISTINCT = 150;

  private Palette() {}

  static byte[] reduce(byte[] png) throws IOException {
    BufferedImage full = ImageIO.read(new ByteArrayInputStream(png));
    int width = full.getWidth();
    int height = full.getHeight();
    int[] pixels = full.getRGB(0, 0, width, height, null, 0, width);
    List<Integer> palette = choose(pixels);
    Map<Integer, Integer> indexes = new HashMap<>();
    Arrays.setAll(pixels, i -> indexes.computeIfAbsent(pixels[i], rgb -> nearest(palette, rgb)));

    int[] colours = palette.stream().mapToInt(Integer::intValue).toArray();
    var model = new IndexColorModel(8, colours.length, colours, 0, false, -1, DataBuffer.TYPE_BYTE);
    var reduced = new BufferedImage(width, height, BufferedImage.TYPE_BYTE_INDEXED, model);
    reduced.getRaster().setPixels(0, 0, width, height, pixels);
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    ImageIO.write(reduced, "png", file);
    return file.toByteArray();
  }

  /// Returns the most frequent colours that are visibly distinct.
  private static List<Integer> choose(int[] pixels) {
    Map<Integer, Long> counts =
        Arrays.stream(pixels)
            .boxed()
            .collect(Collectors.groupingBy(rgb -> rgb, Collectors.counting()));
    List<Integer> candidates = new ArrayList<>(counts.keySet());
    candidates.sort(Comparator.comparing(counts::get, Comparator.reverseOrder()));
    List<Integer> palette = new ArrayList<>();
    for (int rgb : candidates) {
      if (palette.size() < COLOURS_MAX
          && palette.stream().allMatch(chosen -> distance(chosen, rgb) >= DISTINCT)) {
        palette.add(rgb);
      }
    }
    return palette;
  }

  private static int nearest(List<Integer> palette, int rgb) {
    return palette.indexOf(
        Collections.min(palette, Comparator.comparingInt(each -> distance(each, rgb))));
  }

  private static int distance(int one, int other) {
    int sum = 0;
    for (int shift = 0; shift < 24; shift += 8) {
      int difference = ((one >> shift) & 0xff) - ((other >> shift) & 0xff);
      sum += difference * difference;
    }
    return sum;
  }
}
