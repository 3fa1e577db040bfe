using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Mesh.Kubelet.Calls;
using Mesh.Kubelet.Certificates;
using Mesh.Kubelet.Manifests;
using Mesh.Kubelet.Pods;

namespace Mesh.Kubelet;

/// <summary>What the nodes do in a cluster: they find each other, take renewed certificates, and are replaced while callers go on.</summary>
internal static class ClusterTest
{
    private const int Gateway = 8080;
    private const int DataPlane = 4054;

    private static readonly TimeSpan ReadyWithin = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan RenewedWithin = TimeSpan.FromSeconds(60);

    internal static async Task RunAsync(Report report, ManifestSet sent, string image, string database, string token)
    {
        using var volumes = new Volumes(sent);
        using var certificates = new CertManager(sent, TimeProvider.System);
        await report.CheckAsync("a node takes the certificates of pbm, too", () => CheckConfigurationAsync(sent, image, volumes));

        Renew(certificates, volumes);
        await using var cluster = new Cluster(sent, image, volumes, TimeProvider.System);
        GatewayClient Connect(int caller) => new(cluster, certificates.Authority, token, caller);
        if (!await report.CheckAsync("all pods become ready, although the first one finds no name of another", async () =>
        {
            await cluster.StartAsync(database);
            var took = await cluster.BecomeReadyAsync(ReadyWithin);
            return $"within {took.TotalSeconds:F0} s";
        }))
        {
            return;
        }

        await report.CheckAsync("callers need a token", () => AskWithAndWithoutTokenAsync(cluster, certificates.Authority, token));
        await report.CheckAsync("pbm in a pod shows the nodes", ShowNodesAsync);
        await report.CheckAsync("nodes and gateways take renewed certificates without a signal", async () =>
        {
            Renew(certificates, volumes);
            return await BecomeRenewedAsync(cluster, certificates);
        });

        var callers = new Callers(Connect);
        await report.CheckAsync("a rolling update replaces each pod, though others know it by its former address for 30 s", () =>
        {
            sent.Nodes.Spec.Template.Spec.EnableServiceLinks = null; // so that nodes get variables such as MESH_PORT=tcp://…
            return UpdateAsync(cluster, sent);
        });
        await report.CheckAsync("so does the way back, and is faster where names lead to the present address", () =>
        {
            cluster.UpdateNamesAtOnce();
            sent.Nodes.Spec.Template.Spec.EnableServiceLinks = false;
            return UpdateAsync(cluster, sent);
        });
        await report.CheckAsync("no request failed meanwhile", callers.EndAsync);
        await report.CheckAsync("stored totals are those that callers were answered", callers.CompareTotalsAsync);
        await report.CheckAsync("no container was started again", () =>
        {
            Failure.ThrowIfAny(cluster.Pods.SelectMany(pod => pod.Restarts));
            return Task.FromResult("");
        });
    }

    private static async Task<string> UpdateAsync(Cluster cluster, ManifestSet sent)
    {
        var replacements = await cluster.UpdateAsync(sent.Nodes.Spec.Template, ReadyWithin);
        return string.Join(", ", replacements.Select(one => $"{one.Pod} {one.Took.TotalSeconds:F0} s ({one.Ended.TotalSeconds:F0} s to end)"));
    }

    private static async Task<string> CheckConfigurationAsync(ManifestSet sent, string image, Volumes volumes)
    {
        var template = sent.Nodes.Spec.Template;
        var place = new PodPlace("none", "/etc/resolv.conf", volumes);
        string[] arguments = ["run", "--rm", .. PodArguments.Of(sent, template, "mesh-0", null, place), image, .. template.Spec.Containers[0].Args, "--check-config"];
        await Docker.RunAsync(arguments);
        return "";
    }

    private static void Renew(CertManager certificates, Volumes volumes)
    {
        foreach (var (secret, files) in certificates.Issue())
        {
            volumes.Write(secret, files);
        }
    }

    private static async Task<string> AskWithAndWithoutTokenAsync(Cluster cluster, X509Certificate2 authority, string token)
    {
        using var known = new GatewayClient(cluster, authority, token, 0);
        using var stranger = new GatewayClient(cluster, authority, null, 0);
        var (answered, body) = await known.PostAsync("echo", "a-key", "hello", "known");
        Failure.ThrowUnless(answered == HttpStatusCode.OK && body == "hello", $"With a token: {(int)answered} {body}");
        var (refused, reason) = await stranger.PostAsync("echo", "a-key", "hello", "stranger");
        Failure.ThrowUnless(refused == HttpStatusCode.Unauthorized, $"Without one: {(int)refused} {reason}");
        return "";
    }

    private static async Task<string> ShowNodesAsync()
    {
        var nodes = await Docker.RunAsync("exec", "mesh-0", "pbm", "cluster", "show");
        Failure.ThrowUnless(nodes.Contains("Count: 3 nodes", StringComparison.Ordinal), nodes);
        return "";
    }

    /// <summary>Waits until each pod shows a certificate of the last ones, at its gateway and to other nodes.</summary>
    private static async Task<string> BecomeRenewedAsync(Cluster cluster, CertManager certificates)
    {
        var began = Stopwatch.GetTimestamp();
        foreach (var pod in cluster.Pods)
        {
            foreach (var (port, secret) in new[] { (Gateway, "mesh-gateway"), (DataPlane, "mesh-nodes") })
            {
                while (await ShownAsync(pod.Address, port) is var shown && shown != certificates.LastOf(secret))
                {
                    Failure.ThrowUnless(Stopwatch.GetElapsedTime(began) < RenewedWithin, $"{pod.Name} still shows the certificate {shown} at {port}.");
                    await Task.Delay(500);
                }
            }
        }

        return $"within {Stopwatch.GetElapsedTime(began).TotalSeconds:F0} s";
    }

    /// <summary>The serial number of the certificate that a port shows. Nodes refuse who has none, after they have shown theirs.</summary>
    [SuppressMessage("Security", "CA5359", Justification = "It looks at the certificate, and sends nothing.")]
    private static async Task<string?> ShownAsync(IPAddress address, int port)
    {
        string? serial = null;
        using var socket = new TcpClient();
        await socket.ConnectAsync(address, port);
        await using var tls = new SslStream(socket.GetStream(), false, (_, certificate, _, _) =>
        {
            serial = certificate?.GetSerialNumberString();
            return true;
        });
        try
        {
            await tls.AuthenticateAsClientAsync("mesh-gateway");
        }
        catch (Exception fault) when (fault is IOException or System.Security.Authentication.AuthenticationException)
        {
        }

        return serial;
    }
}
