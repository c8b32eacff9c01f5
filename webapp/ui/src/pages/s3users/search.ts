import { searchOf } from "@/s3/search";

export const findObjects = searchOf("s3_user", "display_name");
