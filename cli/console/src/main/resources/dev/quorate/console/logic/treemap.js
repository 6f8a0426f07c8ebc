// Lays out a squarified treemap: rectangles whose areas follow their weights, and which are as square as possible.

/** @typedef {{ x: number, y: number, width: number, height: number }} Box */

/**
 * Fills the box, and returns one rectangle for each weight.
 * @param {number[]} weights Positive, the largest first. @param {Box} box
 */
export function squarify(weights, box) {
  const scale = (box.width * box.height) / sum(weights);
  const areas = weights.map((weight) => weight * scale);
  /** @type {Box[]} */
  const boxes = [];
  let { x, y, width, height } = box;
  while (areas.length) {
    const side = Math.min(width, height);
    let length = 1;
    while (
      length < areas.length &&
      worstRatio(areas.slice(0, length + 1), side) <= worstRatio(areas.slice(0, length), side)
    )
      length++;
    const row = areas.splice(0, length);
    const thickness = sum(row) / side;
    const vertical = width >= height;
    let along = 0;
    for (const area of row) {
      const size = area / thickness;
      boxes.push(
        vertical
          ? { x, y: y + along, width: thickness, height: size }
          : { x: x + along, y, width: size, height: thickness },
      );
      along += size;
    }
    if (vertical) [x, width] = [x + thickness, width - thickness];
    else [y, height] = [y + thickness, height - thickness];
  }
  return boxes;
}

/** @param {number[]} values */
export const sum = (values) => values.reduce((a, b) => a + b, 0);

/** @param {number[]} row @param {number} side */
function worstRatio(row, side) {
  const squaredThickness = (sum(row) / side) ** 2;
  return Math.max(...row.map((area) => Math.max(area / squaredThickness, squaredThickness / area)));
}
