using k8s.Models;

namespace Mesh.Kubelet.Manifests;

/// <summary>Finds what a manifest names of another that does not have it. Kubernetes takes such manifests, and they do nothing.</summary>
internal static class References
{
    internal static IEnumerable<string> FaultsOf(ManifestSet sent) =>
    [
        .. SetFaultsOf(sent), .. ServiceFaultsOf(sent), .. PolicyFaultsOf(sent), .. VolumeFaultsOf(sent), .. CertificateFaultsOf(sent),
        .. ValidateDisruptionBudget(sent),
    ];

    private static IEnumerable<string> SetFaultsOf(ManifestSet sent)
    {
        if (!Selects(sent, sent.Nodes.Spec.Selector.MatchLabels))
        {
            yield return "The StatefulSet does not select its pods.";
        }

        if (sent.All<V1Service>().SingleOrDefault(service => service.Metadata.Name == sent.Nodes.Spec.ServiceName) is not { } names)
        {
            yield return $"There is no Service {sent.Nodes.Spec.ServiceName}, which the pods have their names from.";
        }
        else if (names.Spec is not { ClusterIP: "None", PublishNotReadyAddresses: true })
        {
            yield return $"The Service {names.Metadata.Name} is not headless, or has only the names of ready pods.";
        }
    }

    private static IEnumerable<string> ServiceFaultsOf(ManifestSet sent)
    {
        foreach (var service in sent.All<V1Service>())
        {
            if (!Selects(sent, service.Spec.Selector))
            {
                yield return $"The Service {service.Metadata.Name} selects no pod.";
            }

            foreach (var port in service.Spec.Ports.Where(port => !HasPort(sent, port.TargetPort?.Value ?? $"{port.Port}")))
            {
                yield return $"The Service {service.Metadata.Name} leads to the port {port.Name}, which no pod has.";
            }
        }
    }

    private static IEnumerable<string> PolicyFaultsOf(ManifestSet sent)
    {
        if (!sent.All<V1PodDisruptionBudget>().Any(budget => Selects(sent, budget.Spec.Selector.MatchLabels)))
        {
            yield return "No PodDisruptionBudget selects the pods.";
        }

        if (!sent.All<V1NetworkPolicy>().Any(policy => Selects(sent, policy.Spec.PodSelector.MatchLabels)))
        {
            yield return "No NetworkPolicy selects the pods.";
        }

        foreach (var port in sent.All<V1NetworkPolicy>().SelectMany(policy => policy.Spec.Ingress).SelectMany(rule => rule.Ports))
        {
            if (!HasPort(sent, port.Port.Value))
            {
                yield return $"The NetworkPolicy opens the port {port.Port.Value}, which no pod has.";
            }
        }
    }

    /// <summary>The budget must keep a majority of the voters available, whatever the number of replicas.</summary>
    private static IEnumerable<string> ValidateDisruptionBudget(ManifestSet sent)
    {
        var seeds = sent.Nodes.Spec.Template.Spec.Containers[0].Env.Single(variable => variable.Name == "MESH_SEEDS").Value;
        var voters = seeds.Split(',').Select(seed => seed.Split('.')[0]).ToHashSet();
        var quorum = (voters.Count / 2) + 1;
        foreach (var budget in sent.All<V1PodDisruptionBudget>())
        {
            var selectsVoters = budget.Spec.Selector.MatchExpressions is [{ Key: "statefulset.kubernetes.io/pod-name", OperatorProperty: "In" } pods]
                && voters.SetEquals(pods.Values);
            if (!selectsVoters || budget.Spec.MinAvailable?.Value != $"{quorum}")
            {
                yield return $"The PodDisruptionBudget {budget.Metadata.Name} does not protect the quorum. "
                    + $"It must select the pods {string.Join(", ", voters)}, with minAvailable: {quorum}.";
            }
        }
    }

    private static IEnumerable<string> VolumeFaultsOf(ManifestSet sent)
    {
        var pod = sent.Nodes.Spec.Template.Spec;
        foreach (var volume in pod.Volumes.Where(volume => volume.EmptyDir is null))
        {
            var isThere = volume.ConfigMap is { } settings
                ? sent.All<V1ConfigMap>().Any(map => map.Metadata.Name == settings.Name)
                : sent.All<V1Secret>().Any(secret => secret.Metadata.Name == volume.Secret.SecretName);
            if (!isThere)
            {
                yield return $"Nothing makes what the volume {volume.Name} has.";
            }
        }

        foreach (var mount in pod.Containers[0].VolumeMounts.Where(mount => pod.Volumes.All(volume => volume.Name != mount.Name)))
        {
            yield return $"{mount.MountPath} is of the volume {mount.Name}, which is not there.";
        }
    }

    /// <summary>cert-manager makes the same secrets as its user without it.</summary>
    private static IEnumerable<string> CertificateFaultsOf(ManifestSet sent)
    {
        foreach (var certificate in sent.All<Certificate>())
        {
            if (sent.All<Issuer>().All(issuer => issuer.Metadata.Name != certificate.Spec.IssuerRef.Name))
            {
                yield return $"There is no issuer {certificate.Spec.IssuerRef.Name} of the certificate {certificate.Metadata.Name}.";
            }

            if (!certificate.Spec.IsCA && sent.All<V1Secret>().All(secret => secret.Metadata.Name != certificate.Spec.SecretName))
            {
                yield return $"Without cert-manager nothing makes the secret {certificate.Spec.SecretName}.";
            }
        }
    }

    private static bool Selects(ManifestSet sent, IDictionary<string, string> selector) =>
        selector.Count > 0 && selector.All(sent.Nodes.Spec.Template.Metadata.Labels.Contains);

    private static bool HasPort(ManifestSet sent, string port) =>
        sent.Nodes.Spec.Template.Spec.Containers[0].Ports.Any(one => port == one.Name || port == $"{one.ContainerPort}");
}
