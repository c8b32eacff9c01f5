import { useQuery } from "@tanstack/react-query";
import { PREFIX } from "@/base";
import { MANUAL } from "./links";

/** A heading of the manual, as tools/manual/output.py lists it. */
export interface Section {
  title: string;
  page: string;
  location: string;
}

/** Fetches the manual's headings, once. */
export function useSections() {
  return useQuery({
    queryKey: ["manual"],
    staleTime: "static",
    retry: false,
    queryFn: async (): Promise<Section[]> => {
      const response = await fetch(`${PREFIX}${MANUAL}sections.json`);
      if (!response.ok) throw new Error(`HTTP ${response.status}`);
      return response.json();
    },
  });
}

export function openSection(location: string): void {
  window.open(PREFIX + MANUAL + location, "_blank", "noreferrer");
}
