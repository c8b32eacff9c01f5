import { MantineProvider } from "@mantine/core";
import { QueryClientProvider } from "@tanstack/react-query";
import { RouterProvider } from "@tanstack/react-router";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { onSignedOut } from "@/api/client";
import { startI18n } from "@/i18n";
import "@/theme/app.css";
import { schemeManager } from "@/theme/scheme";
import { theme, variables } from "@/theme/theme";
import { makeQueryClient } from "./client";
import { startLive } from "./live";
import { makeRouter } from "./router";
import { goToLogin } from "./session";

const queryClient = makeQueryClient();
onSignedOut(goToLogin);
const router = makeRouter(queryClient);

// The page comes with its frame, at once: a skeleton in between would hold it back for 300 ms (React
// spaces out what appears). Where the page fails to load, the router says so.
const page = router.load().catch(() => undefined);

void Promise.all([startI18n(["common"]), page]).then(() => {
  createRoot(document.getElementById("root")!).render(
    <StrictMode>
      <QueryClientProvider client={queryClient}>
        <MantineProvider
          theme={theme}
          cssVariablesResolver={variables}
          colorSchemeManager={schemeManager}
          defaultColorScheme="auto"
        >
          <RouterProvider router={router} />
        </MantineProvider>
      </QueryClientProvider>
    </StrictMode>,
  );
  // The stream resumes from the page's position, so the first render can take priority.
  setTimeout(startLive, 50, queryClient);
});
