import { drawBoxes } from "./boxes";
import type { MapTheme } from "./colors";
import { drawLargeCells } from "./largeCells";
import { changedCells, type Look } from "./look";
import { drawMarks, type Marks } from "./marks";
import { groundOf, type Picture } from "./picture";
import type { HexScene, Scene } from "./scene";
import { SmallCells } from "./smallCells";
import { fit, type Size, type View } from "./view";

/** From so many CSS pixels on a cell is drawn by the canvas, with its text, if there are not too many. */
const LARGE_CELL = 14;
const MOST_LARGE_CELLS = 1500;

/**
 * Draws a scene on one canvas, and what the pointer and the keyboard point at on another above it.
 * Draws at most once a frame of the screen. What changed alone is drawn alone.
 */
export class MapPainter {
  private readonly base: CanvasRenderingContext2D;
  private readonly over: CanvasRenderingContext2D;
  private readonly small = new SmallCells();
  private scene: Scene | null = null;
  private look: Look | null = null;
  private dimmed: Uint8Array | null = null;
  private theme: MapTheme | null = null;
  private text: (cell: number) => string = () => "";
  private marks: Marks = { hover: -1, cursor: -1, selected: new Set() };
  private ratio = 1;
  private size: Size = { width: 1, height: 1 };
  private frame = 0;
  /** Cells to be drawn alone; null: all. */
  private changed: number[] | null = [];
  private marksChanged = false;
  view: View = { x: 0, y: 0, scale: 1 };

  constructor(base: HTMLCanvasElement, over: HTMLCanvasElement) {
    this.base = base.getContext("2d", { willReadFrequently: true })!;
    this.over = over.getContext("2d")!;
  }

  setSize(size: Size, ratio: number): void {
    this.size = size;
    this.ratio = ratio;
    for (const { canvas } of [this.base, this.over]) {
      canvas.width = Math.max(1, Math.round(size.width * ratio));
      canvas.height = Math.max(1, Math.round(size.height * ratio));
    }
    this.small.forgetPixels();
    this.all();
  }

  setScene(scene: Scene, text: (cell: number) => string): void {
    if (scene !== this.scene) this.all();
    this.scene = scene;
    this.text = text;
  }

  /** `dimmed`: 1 for each cell that a filter excludes. */
  setLook(look: Look, dimmed: Uint8Array | null, theme: MapTheme): void {
    const changed = theme === this.theme && dimmed === this.dimmed ? changedCells(this.look, look) : null;
    [this.look, this.dimmed, this.theme] = [look, dimmed, theme];
    if (changed === null) this.all();
    else if (changed.length) this.some(changed);
  }

  setView(view: View): void {
    this.view = view;
    this.all();
  }

  setMarks(marks: Marks): void {
    this.marks = marks;
    this.marksChanged = true;
    this.schedule();
  }

  stop(): void {
    cancelAnimationFrame(this.frame);
    this.frame = 0;
  }

  private all(): void {
    this.changed = null;
    this.small.forgetColors();
    this.marksChanged = true;
    this.schedule();
  }

  private some(cells: number[]): void {
    this.changed?.push(...cells);
    this.schedule();
  }

  private schedule(): void {
    if (this.frame === 0) this.frame = requestAnimationFrame(this.draw);
  }

  /** What is due, now. */
  draw = (): void => {
    this.frame = 0;
    const { scene, look, theme, view, size, ratio } = this;
    if (!scene || !look || !theme || look.color.length !== scene.count) return;
    if (this.changed === null || this.changed.length) {
      const { dimmed, text } = this;
      this.drawBase(
        { context: this.base, size, ratio, view, look, dimmed, theme, text, ground: groundOf(scene, theme) },
        scene,
      );
    }
    this.changed = [];
    if (this.marksChanged) drawMarks({ context: this.over, ratio, view, theme }, scene, this.marks);
    this.marksChanged = false;
  };

  private drawBase(picture: Picture, scene: Scene): void {
    if (scene.kind === "icicle") {
      drawBoxes(picture, scene);
      return;
    }
    const visible = this.view.scale >= LARGE_CELL ? this.visibleCells(scene) : null;
    if (visible && visible.length <= MOST_LARGE_CELLS) {
      this.small.forgetPixels();
      drawLargeCells(picture, scene, visible);
    } else this.small.draw(picture, scene, this.changed);
  }

  private visibleCells(scene: HexScene): number[] {
    const { x, y, scale } = this.view;
    const [right, bottom] = [x + this.size.width / scale, y + this.size.height / scale];
    const visible: number[] = [];
    for (const frame of scene.frames) {
      if (frame.x > right || frame.y > bottom || frame.x + frame.width < x || frame.y + frame.height < y) continue;
      for (let cell = frame.first; cell < frame.first + frame.count; cell += 1) {
        const [at, row] = [scene.xs[cell]!, scene.ys[cell]!];
        if (at > x - 1 && at < right + 1 && row > y - 1 && row < bottom + 1) visible.push(cell);
      }
    }
    return visible;
  }

  /** All of the scene. */
  fitView(): View {
    return this.scene ? fit(this.scene, this.size) : this.view;
  }
}
