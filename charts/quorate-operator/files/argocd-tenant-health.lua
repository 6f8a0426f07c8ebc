-- The health of an EnsembleTenant for Argo CD, which passes the resource as obj. It uses no Lua library, because
-- Argo CD disables them by default.
local status = obj.status or {}
local conditions = {}
for _, condition in ipairs(status.conditions or {}) do
  conditions[condition.type] = condition
end
local ready = conditions.Ready
if ready == nil or ready.reason == "NotPickedUp" then
  return { status = "Progressing", message = ready and ready.message or "No operator has picked up this tenant yet" }
end
if status.observedGeneration ~= obj.metadata.generation then
  return { status = "Progressing", message = "The operator has not seen the latest spec yet" }
end
if ready.status == "True" then
  return { status = "Healthy", message = ready.message }
end
if ready.status == "Unknown" or ready.reason == "Deleting" then
  return { status = "Progressing", message = ready.message }
end
return { status = "Degraded", message = ready.message }
