import { useNavigate } from "@tanstack/react-router";
import { useTranslation } from "react-i18next";
import { NewButton } from "@/components/buttons";
import { useIsSuperuser } from "@/components/useCan";

export function ConnectButton() {
  const { t } = useTranslation();
  const navigate = useNavigate();
  if (!useIsSuperuser()) return null;
  return <NewButton run={() => void navigate({ to: "/connections/new" })}>{t("connection.new")}</NewButton>;
}
