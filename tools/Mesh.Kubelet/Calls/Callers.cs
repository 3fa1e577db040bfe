using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Text.Json;

namespace Mesh.Kubelet.Calls;

/// <summary>
/// Sends requests until it is ended, by several callers of which each waits for its answers: half of them to any node, half to keys whose
/// totals are stored.
/// </summary>
internal sealed class Callers
{
    private const int Pairs = 2;
    private const int Keys = 50;

    /// <summary>Long enough for all of them to stay below <c>mesh.gateway.limits.rate</c>: to nodes they are one caller.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(25);

    private readonly Lock _lock = new();
    private readonly Func<int, GatewayClient> _connect;
    private readonly Dictionary<string, int> _counted = [];
    private readonly List<(HttpStatusCode Status, string Text)> _failures = [];
    private readonly Task[] _work;
    private volatile bool _isOver;
    private int _sent;
    private TimeSpan _slowest;

    /// <summary>Starts to send.</summary>
    /// <param name="connect">Makes the client of a caller.</param>
    internal Callers(Func<int, GatewayClient> connect)
    {
        _connect = connect;
        _work = [.. Enumerable.Range(0, Pairs).SelectMany(pair => new[] { EchoAsync(2 * pair), CountAsync((2 * pair) + 1) })];
    }

    /// <summary>Ends, and says how often requests failed, none of which was sent twice.</summary>
    internal async Task<string> EndAsync()
    {
        _isOver = true;
        await Task.WhenAll(_work);
        var kinds = _failures.CountBy(failure => failure.Status).Select(kind => $"{kind.Value} times {(int)kind.Key}");
        Failure.ThrowUnless(
            _failures.Count == 0, $"{string.Join(", ", kinds)} of {_sent}\n{string.Join('\n', _failures.DistinctBy(failure => failure.Status).Select(failure => failure.Text))}");
        return string.Create(CultureInfo.InvariantCulture, $"0 of {_sent}, the slowest took {_slowest.TotalMilliseconds:F0} ms");
    }

    /// <summary>Compares the stored totals with what was answered.</summary>
    internal async Task<string> CompareTotalsAsync()
    {
        using var client = _connect(0);
        foreach (var (key, counted) in _counted)
        {
            var (status, body) = await client.PostAsync("sessions", key, "", $"{Guid.NewGuid():N}");
            Failure.ThrowUnless(status == HttpStatusCode.OK, $"{key}: {(int)status} {body}");
            var stored = RequestsIn(body);
            Failure.ThrowUnless(stored == counted, $"{key}: {counted} were counted, and {stored} are stored.");
        }

        return $"{_counted.Values.Sum()} in {_counted.Count} keys";
    }

    private Task EchoAsync(int caller) => CallAsync(caller, (client, number) => client.PostAsync("echo", $"key-{number % Keys}", "x", Id(caller, number)));

    private Task CountAsync(int caller) => CallAsync(caller, async (client, number) =>
    {
        var key = $"192.0.{caller}.{number % Keys}";
        var line = $"{key} - - [21/Dec/2026:10:00:00 +0000] \"GET / HTTP/1.1\" 200 1";
        var (status, body) = await client.PostAsync("sessions", key, line, Id(caller, number));
        if (status == HttpStatusCode.OK)
        {
            lock (_lock)
            {
                _counted[key] = _counted.GetValueOrDefault(key) + 1;
            }
        }

        return (status, body);
    });

    private async Task CallAsync(int caller, Func<GatewayClient, int, Task<(HttpStatusCode Status, string Body)>> send)
    {
        using var client = _connect(caller);
        for (var number = 0; !_isOver; number++)
        {
            var began = Stopwatch.GetTimestamp();
            var (status, body) = await send(client, number);
            var took = Stopwatch.GetElapsedTime(began);
            lock (_lock)
            {
                _sent++;
                _slowest = took > _slowest ? took : _slowest;
                if (status != HttpStatusCode.OK)
                {
                    _failures.Add((status, $"{(int)status} after {took.TotalMilliseconds:F0} ms: {body}"));
                }
            }

            await Task.Delay(Pause);
        }
    }

    private static string Id(int caller, int number) => $"caller{caller}-{number}";

    private static int RequestsIn(string totals)
    {
        using var document = JsonDocument.Parse(totals);
        return document.RootElement.GetProperty("requests").GetInt32();
    }
}
