import { Button, type ButtonProps, TextInput, type TextInputProps } from "@mantine/core";
import { type ReactNode, useId } from "react";
import classes from "./DialogFooter.module.css";

interface Props {
  /** What the operator has to read or tick before the button: risks, failed checks, refusals. */
  children?: ReactNode;
  /** The field for the text that confirms the action. */
  confirmation?: Pick<TextInputProps, "label" | "value" | "onChange" | "inputMode"> & { "data-autofocus"?: boolean };
  /** Why nothing can be submitted now. Only this disables the button, so it is never disabled without a reason. */
  obstacle?: ReactNode;
  /** Stands beside the buttons while there is no obstacle. */
  remark?: ReactNode;
  cancel: { label: string; run: () => void };
  submit?: { label: string } & Pick<ButtonProps, "color" | "loading">;
}

/** Ends the form of a dialog with its buttons and all that they wait for. It stays in sight while the rest scrolls. */
export function DialogFooter({ children, confirmation, obstacle, remark, cancel, submit }: Props) {
  const obstacleId = useId();
  return (
    <div ref={publishHeight} className={classes.footer} data-testid="dialog-footer">
      <div className={classes.notes}>{children}</div>
      <div className={classes.controls}>
        {confirmation && (
          <TextInput {...confirmation} className={classes.confirmation} autoComplete="off" spellCheck={false} />
        )}
        <div id={obstacleId} className={classes.obstacle} role="status">
          {obstacle || remark}
        </div>
        <div className={classes.buttons}>
          <Button variant="default" onClick={cancel.run}>
            {cancel.label}
          </Button>
          {submit && (
            <Button
              type="submit"
              color={submit.color}
              loading={submit.loading}
              disabled={Boolean(obstacle)}
              aria-describedby={obstacleId}
            >
              {submit.label}
            </Button>
          )}
        </div>
      </div>
    </div>
  );
}

/** Tells the form how high its footer is, so that a field which gets the focus scrolls out from behind it. */
function publishHeight(footer: HTMLDivElement): () => void {
  const observer = new ResizeObserver(() =>
    footer.parentElement?.style.setProperty("--footer-height", `${footer.offsetHeight}px`),
  );
  observer.observe(footer);
  return () => observer.disconnect();
}
