import { SHAPES } from "./look";
import { dimmed, FONT, inCssPixels, onColor, type Picture, shorten } from "./picture";
import type { IcicleScene } from "./scene";
import { toScreen } from "./view";

/** The boxes of a tree, each with its label where there is room. */
export function drawBoxes(picture: Picture, scene: IcicleScene): void {
  const { context, size, view, theme, ground } = picture;
  const { color, shape, palette } = picture.look;
  inCssPixels(picture, () => {
    context.fillStyle = theme.background;
    context.fillRect(0, 0, size.width, size.height);
    context.textBaseline = "middle";
    context.textAlign = "left";
    context.font = `12px ${FONT}`;
    for (let cell = 0; cell < scene.count; cell += 1) {
      const at = cell * 4;
      const { x, y } = toScreen(view, scene.boxes[at]!, scene.boxes[at + 1]!);
      const width = scene.boxes[at + 2]! * view.scale;
      const height = scene.boxes[at + 3]! * view.scale;
      if (x > size.width || x + width < 0 || y > size.height || y + height < 0) continue;
      const plain = palette[color[cell]!]!;
      const ink = picture.dimmed?.[cell] ? dimmed(plain, ground) : plain;
      const gap = width > 4 ? 1 : 0;
      const kind = SHAPES[shape[cell]!];
      context.fillStyle = ink;
      context.fillRect(x, y, Math.max(0.5, width - gap), height - 1);
      if (kind !== "full" && width > 6) {
        context.fillStyle = theme.background;
        context.fillRect(x + 2, y + 2, width - gap - 4, height - 5);
      }
      if ((kind === "cross" || kind === "hollowCross") && width > 10) strike(context, x, y, width, height, ink);
      if (width < 34 || height < 15) continue;
      const left = Math.max(x, 0) + 5;
      const label = shorten(scene.labels[cell]!, Math.floor((x + width - left - 4) / 6.8));
      if (!label) continue;
      context.fillStyle = kind === "full" ? onColor(ink) : theme.text;
      context.fillText(label, left, y + Math.min(height / 2, 12));
    }
  });
}

function strike(
  context: CanvasRenderingContext2D,
  x: number,
  y: number,
  width: number,
  height: number,
  ink: string,
): void {
  const arm = Math.min(width, height) * 0.2;
  context.strokeStyle = ink;
  context.lineWidth = 2;
  context.beginPath();
  for (const sign of [1, -1]) {
    context.moveTo(x + width / 2 - arm, y + height / 2 - sign * arm);
    context.lineTo(x + width / 2 + arm, y + height / 2 + sign * arm);
  }
  context.stroke();
}
