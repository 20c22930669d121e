/** A rectangle in percent of the whole map. */
export interface Box<Item> {
  item: Item;
  left: number;
  top: number;
  width: number;
  height: number;
}

interface Space {
  left: number;
  top: number;
  width: number;
  height: number;
}

/**
 * Divides an area among items in proportion to their sizes, with rectangles close to squares. The method is "Squarified Treemaps" by Bruls,
 * Huizing and van Wijk. Rectangles are laid out in rows along the shorter side of the free space. Items are added to a row as long as that
 * improves the row's worst aspect ratio.
 * @param items Largest first.
 * @param ratio Width of the map divided by its height.
 */
export function treemap<Item>(items: readonly Item[], sizeOf: (item: Item) => number, ratio: number): Box<Item>[] {
  const sized = items.map((item) => ({ item, size: sizeOf(item) })).filter(({ size }) => size > 0);
  const total = sized.reduce((sum, { size }) => sum + size, 0);
  const space: Space = { left: 0, top: 0, width: ratio, height: 1 };
  const boxes: Box<Item>[] = [];
  for (let first = 0; first < sized.length;) {
    const side = Math.min(space.width, space.height);
    const areas: number[] = [];
    let worst = Infinity;
    while (first + areas.length < sized.length) {
      const next = [...areas, (sized[first + areas.length]!.size / total) * ratio];
      const candidateRatio = worstRatio(next, side);
      if (candidateRatio > worst) break;
      worst = candidateRatio;
      areas.push(next.at(-1)!);
    }
    const row = sized.slice(first, first + areas.length).map(({ item }, index) => ({ item, area: areas[index]! }));
    boxes.push(...layOutRow(row, space));
    first += areas.length;
  }
  return boxes.map(({ left, width, top, height, item }) => ({
    item,
    left: (left / ratio) * 100,
    width: (width / ratio) * 100,
    top: top * 100,
    height: height * 100,
  }));
}

/** Returns the worst aspect ratio among the rectangles of a row. */
function worstRatio(areas: readonly number[], side: number): number {
  const depth = areas.reduce((sum, area) => sum + area, 0) / side;
  return Math.max(...areas.map((area) => Math.max(area / depth ** 2, depth ** 2 / area)));
}

/** Lays out a row at the beginning of the free space, and makes the space smaller. */
function layOutRow<Item>(row: readonly { item: Item; area: number }[], space: Space): Box<Item>[] {
  const isColumn = space.width >= space.height;
  const depth = row.reduce((sum, { area }) => sum + area, 0) / (isColumn ? space.height : space.width);
  let { left, top } = space;
  const boxes = row.map(({ item, area }) => {
    const length = area / depth;
    const box = { item, left, top, width: isColumn ? depth : length, height: isColumn ? length : depth };
    if (isColumn) top += length;
    else left += length;
    return box;
  });
  if (isColumn) {
    space.left += depth;
    space.width -= depth;
  } else {
    space.top += depth;
    space.height -= depth;
  }
  return boxes;
}
