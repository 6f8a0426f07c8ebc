{{- define "operator.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{- define "operator.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 52 | trimSuffix "-" -}}
{{- else if contains (include "operator.name" .) .Release.Name -}}
{{- .Release.Name | trunc 52 | trimSuffix "-" -}}
{{- else -}}
{{- printf "%s-%s" .Release.Name (include "operator.name" .) | trunc 52 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{- define "operator.selector" -}}
app.kubernetes.io/name: {{ include "operator.name" . }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: operator
{{- end -}}

{{- /* commonLabels may override any label except the selector labels. */ -}}
{{- define "operator.labels" -}}
{{- $own := dict "app.kubernetes.io/part-of" "quorate" "app.kubernetes.io/version" .Chart.AppVersion -}}
{{- $_ := set $own "app.kubernetes.io/managed-by" .Release.Service -}}
{{- $_ := set $own "helm.sh/chart" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_") -}}
{{- merge (include "operator.selector" . | fromYaml) .Values.commonLabels $own | toYaml -}}
{{- end -}}

{{- define "operator.podLabels" -}}
{{- merge (include "operator.selector" . | fromYaml) .Values.podLabels (include "operator.labels" . | fromYaml) | toYaml -}}
{{- end -}}

{{- define "operator.serviceAccount" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "operator.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- required "serviceAccount.name is required when serviceAccount.create is false" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{- /* OpenShift refuses ids outside the namespace's range, and assigns missing ones itself. */ -}}
{{- define "operator.podSecurityContext" -}}
{{- $context := .Values.podSecurityContext -}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" -}}
{{- range list "runAsUser" "runAsGroup" -}}
{{- if eq (get (default dict $context) . | toString) "10001" -}}
{{- $context = omit $context . -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- toYaml $context -}}
{{- end -}}

{{- define "operator.image" -}}
{{- if .Values.image.digest -}}
{{- printf "%s@%s" .Values.image.repository .Values.image.digest -}}
{{- else -}}
{{- printf "%s:%s" .Values.image.repository (default .Chart.AppVersion .Values.image.tag) -}}
{{- end -}}
{{- end -}}

{{- /*
Not empty if the image has the name that a build without a registry gives it. A node would pull that name from Docker
Hub, where the project owns none.
*/ -}}
{{- define "operator.lacksRegistry" -}}
{{- if and (hasPrefix "quorate/" .Values.image.repository) (eq .Values.image.pullPolicy "IfNotPresent") -}}
true
{{- end -}}
{{- end -}}

{{- define "operator.pullPolicy" -}}
{{- if include "operator.lacksRegistry" . -}}
Never
{{- else -}}
{{- .Values.image.pullPolicy -}}
{{- end -}}
{{- end -}}

{{- /*
An image beside the operator's. Takes the context, the image's default name and its values, which are absent after
helm upgrade --reuse-values from an older chart.
*/ -}}
{{- define "operator.otherImage" -}}
{{- $root := index . 0 -}}
{{- $image := index . 2 | default dict -}}
{{- $repository := $image.repository | default (print (regexFind "^.*/" $root.Values.image.repository) (index . 1)) -}}
{{- if $image.digest -}}
{{- printf "%s@%s" $repository $image.digest -}}
{{- else -}}
{{- printf "%s:%s" $repository ($image.tag | default $root.Values.image.tag | default $root.Chart.AppVersion) -}}
{{- end -}}
{{- end -}}

{{- /* The namespaces to watch, as JSON. Those of the chart's own Ensemble's tenants need not be listed twice. */ -}}
{{- define "operator.watched" -}}
{{- $tenants := and (.Values.ensemble).create (((.Values.ensemble).spec).tenants).namespaces | default list -}}
{{- concat (default (list .Release.Namespace) .Values.watch.namespaces) $tenants | uniq | toJson -}}
{{- end -}}

{{- /*
The watched namespaces that cannot take a Role because they are gone or terminating, as JSON. A team that deletes its
namespace must not block upgrades. Without a cluster none is left out: helm template knows no kinds, and under
Argo CD lookup finds nothing.
*/ -}}
{{- define "operator.missingNamespaces" -}}
{{- $watched := include "operator.watched" . | fromJsonArray -}}
{{- $missing := list -}}
{{- $connected := false -}}
{{- if and .Values.rbac.create (not .Values.watch.allNamespaces) (gt (len $watched) 1) (.Capabilities.APIVersions.Has "v1/Namespace") -}}
{{- range $watched -}}
{{- $found := lookup "v1" "Namespace" "" . -}}
{{- $connected = or $connected (not (empty $found)) -}}
{{- $optional := and (ne . $.Release.Namespace) (or $.Release.IsUpgrade (not (has . (default list $.Values.watch.namespaces)))) -}}
{{- if and $optional (ne (dig "status" "phase" "" $found) "Active") -}}
{{- $missing = append $missing . -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and $missing (or $connected (lookup "v1" "Namespace" "" "kube-system")) -}}
{{- toJson $missing -}}
{{- else -}}
[]
{{- end -}}
{{- end -}}

{{- /* The value of QUORATE_NAMESPACES. */ -}}
{{- define "operator.namespaces" -}}
{{- if .Values.watch.allNamespaces -}}
*
{{- else -}}
{{- include "operator.watched" . | fromJsonArray | join "," -}}
{{- end -}}
{{- end -}}

{{- /* The value of QUORATE_RESTRICTIONS: the restrictions, and the ServiceAccounts and Secrets of this release. */ -}}
{{- define "operator.restrictions" -}}
{{- $accounts := list (include "operator.serviceAccount" .) (printf "%s-ensemble" (include "operator.fullname" .)) -}}
{{- $secrets := list -}}
{{- range .Values.imagePullSecrets -}}
{{- $secrets = append $secrets .name -}}
{{- end -}}
{{- range .Values.extraEnv -}}
{{- $secrets = append $secrets ((.valueFrom).secretKeyRef).name -}}
{{- end -}}
{{- merge (dict "ownServiceAccounts" $accounts "ownSecrets" (compact $secrets)) (default dict .Values.restrictions) | toJson -}}
{{- end -}}

{{- /* The rules of files/rbac.yaml without the Lease, which gets its own Role, restricted by name. */ -}}
{{- define "operator.rules" -}}
{{- $kept := list -}}
{{- range (index (splitList "\n---\n" (.Files.Get "files/rbac.yaml")) 0 | fromYaml).rules -}}
{{- if not (has "coordination.k8s.io" .apiGroups) -}}
{{- $kept = append $kept . -}}
{{- end -}}
{{- end -}}
{{- toYaml $kept -}}
{{- end -}}

{{- define "operator.nodeRules" -}}
{{- toYaml (index (splitList "\n---\n" (.Files.Get "files/rbac.yaml")) 1 | fromYaml).rules -}}
{{- end -}}

{{- define "operator.rolloutRules" -}}
{{- toYaml (index (splitList "\n---\n" (.Files.Get "files/rbac.yaml")) 2 | fromYaml).rules -}}
{{- end -}}

{{- /* The labels of an object that the operator's selector must not match. Takes the context and a component. */ -}}
{{- define "operator.otherLabels" -}}
{{- set (include "operator.labels" (first .) | fromYaml) "app.kubernetes.io/component" (last .) | toYaml -}}
{{- end -}}

{{- define "operator.ensembleNamespace" -}}
{{- (.Values.ensemble).namespace | default (default (list .Release.Namespace) .Values.watch.namespaces | first) -}}
{{- end -}}
