import { searchOf } from "@/pages/buckets/search";

export const findObjects = searchOf("s3_user", "display_name");
