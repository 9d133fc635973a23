# shellcheck shell=bash
# Replaces the demonstration's policies between Canada and France, and between Canada and Germany, by one that lets
# requests for assistance and incidents through. Source it from the checkout.

. docs/examples/four-states.sh
cat >assistance.cedar <<'END'
@id("assistance") permit (principal, action in [Action::"discover", Action::"read"], resource)
  when { ["opinion", "incident"].contains(resource.kind) };
END
for pair in ca:FR ca:DE fr:CA de:CA; do apply_policy "${pair%:*}" "${pair#*:}" assistance.cedar; done
