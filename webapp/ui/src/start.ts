/** The first script of every page except sign-in: small, so that it fetches data while the rest loads. */
import "./app/ahead";
import { applyDensityEarly, applySchemeEarly } from "./theme/early";
import "./theme/base.css";

applySchemeEarly();
applyDensityEarly();

void import("./app/main");
