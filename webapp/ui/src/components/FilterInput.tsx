import { TextInput, type TextInputProps } from "@mantine/core";
import { useEffect, useRef, useState } from "react";

interface Props extends Omit<TextInputProps, "value" | "onChange"> {
  /** What the address holds. */
  value: string;
  onValue: (text: string) => void;
  /** What of the text is meant, where that is less than was typed. */
  meant?: (text: string) => string;
}

/**
 * A text that is kept in the address. The address follows a moment later: while somebody types, the
 * field shows what was typed, and lets go of it only when the address changed by something else.
 */
export function FilterInput({ value, onValue, meant = String, ...rest }: Props) {
  const [typed, setTyped] = useState<string | null>(null);
  /** Values sent to the URL that it does not reflect yet. */
  const sent = useRef<string[]>([]);
  useEffect(() => {
    const at = sent.current.indexOf(value);
    if (at < 0) setTyped(null);
    else sent.current.splice(0, at + 1);
  }, [value]);

  const publish = (now: string) => {
    const text = meant(now);
    if (text === (sent.current.at(-1) ?? value)) return;
    sent.current.push(text);
    onValue(text);
  };
  return (
    <TextInput
      size="xs"
      spellCheck={false}
      {...rest}
      value={typed ?? value}
      onChange={({ currentTarget, nativeEvent }) => {
        setTyped(currentTarget.value);
        // Half a word of an input method is nothing to look for.
        if (!(nativeEvent as InputEvent).isComposing) publish(currentTarget.value);
      }}
      onCompositionEnd={(event) => publish(event.currentTarget.value)}
      onBlur={() => {
        sent.current = [];
        setTyped(null);
      }}
      onKeyDown={(event) => {
        // The first Escape empties the field, the next one leaves it; that of an input method is its own.
        if (event.key === "Escape" && event.currentTarget.value && !event.nativeEvent.isComposing) {
          event.stopPropagation();
          setTyped("");
          publish("");
        }
      }}
    />
  );
}
