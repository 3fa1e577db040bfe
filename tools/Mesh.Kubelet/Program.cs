using System.Runtime.Versioning;
using Mesh.Kubelet;
using Mesh.Kubelet.Manifests;

[assembly: SupportedOSPlatform("linux")] // which has the container engine and the commands that this needs

if (args is not [var manifests, var image, var database, var token])
{
    Console.Error.WriteLine("usage: MANIFESTS IMAGE DATABASE-IMAGE TOKEN-FILE");
    return 64;
}

var report = new Report();
ManifestSet? sent = null;
await report.CheckAsync("the manifests have the types of Kubernetes and of cert-manager", () =>
{
    sent = ManifestSet.Read(manifests);
    return Task.FromResult($"{sent.Count} manifests");
});
if (sent is not null)
{
    await report.CheckAsync("what they name of each other is there", () =>
    {
        Failure.ThrowIfAny(References.FaultsOf(sent));
        return Task.FromResult("");
    });
    await ClusterTest.RunAsync(report, sent, image, database, (await File.ReadAllTextAsync(token)).Trim());
}

report.Tell();
return report.ExitCode;
