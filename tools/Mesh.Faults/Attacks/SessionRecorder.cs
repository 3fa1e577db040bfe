using System.Net;
using Mesh.Faults.Processes;

namespace Mesh.Faults.Attacks;

/// <summary>Records a valid session at a port, by having one.</summary>
internal static class SessionRecorder
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Quiet = TimeSpan.FromMilliseconds(300);

    /// <summary>Returns the port with a session that the node answered.</summary>
    /// <exception cref="InvalidOperationException">The node did not answer, so that attacks would prove nothing.</exception>
    internal static async Task<Target> RecordAsync(Port port, FaultyNode node, FaultyNode member, ClusterCertificates certificates)
    {
        var seen = new Target(port, node, member, certificates)
        {
            Greeting = await ValidHandshakes.OfAsync(port, node, certificates.Token).ConfigureAwait(false),
        };
        using var relay = new Relay(seen.Endpoint);
        var answer = await SpeakAsync(seen, relay.Endpoint).ConfigureAwait(false);
        return answer.Length == 0
            ? throw new InvalidOperationException($"A session at the {seen.Name} got no answer")
            : new Target(port, node, member, certificates)
            {
                Greeting = seen.Greeting,
                MemberGreeting = port == Port.Data ? await ValidHandshakes.DataAsync(member.Name, node).ConfigureAwait(false) : null,
                RecordedBytes = await relay.RecordingAsync().ConfigureAwait(false),
            };
    }

    private static async Task<byte[]> SpeakAsync(Target target, IPEndPoint through)
    {
        using var patience = new CancellationTokenSource(Patience);
        var socket = await target.ConnectAsync(patience.Token, through).ConfigureAwait(false);
        var stream = await target.SecureAsync(socket, CertificateFor(target.Port), patience.Token).ConfigureAwait(false);
        await using (stream.ConfigureAwait(false))
        {
            await stream.WriteAsync(target.Greeting, patience.Token).ConfigureAwait(false);
            var answer = new byte[1_024];
            var length = await stream.ReadAsync(answer, patience.Token).ConfigureAwait(false);
            await Task.Delay(Quiet, patience.Token).ConfigureAwait(false); // lets the node finish the request
            return answer[..length];
        }
    }

    private static string CertificateFor(Port port) =>
        port == Port.Pbm ? ClusterCertificates.Operator : ClusterCertificates.Stranger;
}
