using System.Globalization;
using System.Net;
using System.Text.Json;

namespace Mesh.Faults.Traffic;

/// <summary>The outcome of a request, as a gateway's response reports it.</summary>
internal sealed record GatewayResponse(string Outcome, string Reason, string Node = "-", int Attempts = 0, string Reply = "-")
{
    /// <summary>The longest reply that is kept. Counters' replies are shorter.</summary>
    private const int LongestReply = 64;

    internal static async Task<GatewayResponse> OfAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        var body = await response.Content.ReadAsByteArrayAsync(cancellation).ConfigureAwait(false);
        var node = Header(response, "Mesh-Node") ?? "-";
        _ = int.TryParse(Header(response, "Mesh-Attempts"), NumberStyles.None, CultureInfo.InvariantCulture, out var attempts);
        if (response.StatusCode == HttpStatusCode.OK)
        {
            var reply = body.Length is > 0 and <= LongestReply ? System.Text.Encoding.ASCII.GetString(body).Trim() : "-";
            return new(OutcomeNames.Replied, "-", node, attempts, reply);
        }

        var (outcome, reason) = Problem(body) ?? ("untyped", $"{(int)response.StatusCode}");
        return new(outcome, reason, node, attempts);
    }

    private static string? Header(HttpResponseMessage response, string name) =>
        response.Headers.TryGetValues(name, out var values) ? values.First() : null;

    /// <summary>Reads problem details. Returns null for an error without them, which no gateway may send.</summary>
    private static (string Outcome, string Reason)? Problem(byte[] body)
    {
        try
        {
            using var problem = JsonDocument.Parse(body);
            return (
                problem.RootElement.GetProperty("outcome").GetString()!, problem.RootElement.GetProperty("reason").GetString()!);
        }
        catch (Exception fault) when (fault is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }
}
