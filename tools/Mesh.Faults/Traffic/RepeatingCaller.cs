using System.Collections.Concurrent;
using System.Globalization;
using System.Text.Json;
using Mesh.Faults.Records;

namespace Mesh.Faults.Traffic;

/// <summary>
/// Calls typed services over HTTP. If a call ends without a result, it is repeated through another gateway under the same id, so that it can
/// take effect only once. Thread-safe.
/// </summary>
/// <remarks>
/// Like a load balancer, it leaves a gateway that is not ready for a second: the call may still go on there.
/// </remarks>
internal sealed class RepeatingCaller : IDisposable
{
    private const int LooksUntilLeaving = 10;

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30); // the longest that nodes allow
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly Gateways _gateways;
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false, ConnectTimeout = TimeSpan.FromSeconds(2) })
    { Timeout = Timeout.InfiniteTimeSpan };

    private readonly ConcurrentDictionary<string, int> _lost = new();
    private readonly ConcurrentDictionary<string, int> _unwanted = new();
    private string? _firstUnwanted;

    internal RepeatingCaller(IEnumerable<Uri> gateways) => _gateways = new Gateways(gateways);

    /// <summary>Whether the only gateway is a load balancer. Its readiness is then that of an arbitrary node, and is ignored.</summary>
    internal bool IsBehindLoadBalancer { get; init; }

    /// <summary>How often attempts ended without an answer, by cause: their gateway was gone, or not ready.</summary>
    internal IReadOnlyDictionary<string, int> Lost => _lost;

    /// <summary>How often a gateway answered with neither a result nor a refusal of the service, by outcome and reason.</summary>
    internal IReadOnlyDictionary<string, int> Unwanted => _unwanted;

    /// <summary>The first of these answers in full, with its time and gateway for the nodes' logs; null if there was none.</summary>
    internal string? FirstUnwanted => Volatile.Read(ref _firstUnwanted);

    /// <summary>Makes a call until it is answered or refused, for three minutes at most.</summary>
    internal async Task<CallResult> CallAsync(Call call)
    {
        var began = Monotonic.Now;
        for (var turn = call.Turn; Monotonic.Duration(Monotonic.Now - began) < Patience; turn++)
        {
            if (await TryAsync(_gateways.For(turn).First(), call).ConfigureAwait(false) is { } answer)
            {
                return new(answer.Json, answer.Code, answer.Node, new(began, Monotonic.Now));
            }

            if (call.GiveUpAfter is not null)
            {
                break;
            }

            await (call.RepeatAfter ?? Task.Delay(Pause)).ConfigureAwait(false);
        }

        return new(null, null, "-", new(began, Monotonic.Now));
    }

    public void Dispose()
    {
        _gateways.Dispose();
        _http.Dispose();
    }

    private async Task<Answer?> TryAsync(Gateway gateway, Call call)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, new Uri(gateway.Address, call.Path)) { Content = JsonContent.Create(call.Arguments) };
        var deadline = call.Deadline ?? Deadline;
        request.Headers.Add("Mesh-Deadline-Ms", deadline.TotalMilliseconds.ToString(CultureInfo.InvariantCulture));
        if (call.Id is not null)
        {
            request.Headers.Add("Mesh-Request-Id", call.Id);
        }

        using var leaving = new CancellationTokenSource(call.GiveUpAfter ?? (IsBehindLoadBalancer ? Deadline * 1.1 : Timeout.InfiniteTimeSpan));
        try
        {
            var sending = _http.SendAsync(request, leaving.Token);
            await (IsBehindLoadBalancer ? Task.CompletedTask : LeaveIfNotReadyAsync(gateway, sending, leaving)).ConfigureAwait(false);
            using var response = await sending.ConfigureAwait(false);
            return await ReadAsync(gateway, response).ConfigureAwait(false);
        }
        catch (Exception fault) when (HttpFaults.IsUnanswered(fault) || fault is IOException)
        {
            Count(_lost, fault is OperationCanceledException ? "not ready" : HttpFaults.NameOf(fault));
            return null;
        }
    }

    private static async Task LeaveIfNotReadyAsync(Gateway gateway, Task sending, CancellationTokenSource leaving)
    {
        var looks = 0;
        using var timer = new PeriodicTimer(Look);
        while (await Task.WhenAny(sending, timer.WaitForNextTickAsync().AsTask()).ConfigureAwait(false) != sending)
        {
            looks = gateway.IsReady ? 0 : looks + 1;
            if (looks == LooksUntilLeaving)
            {
                await leaving.CancelAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns a result or a refusal of the service; null for any other end, after which the caller tries again.</summary>
    private async Task<Answer?> ReadAsync(Gateway gateway, HttpResponseMessage response)
    {
        var node = response.Headers.TryGetValues("Mesh-Node", out var names) ? names.First() : "-";
        var body = await response.Content.ReadAsStringAsync().ConfigureAwait(false);
        if (response.IsSuccessStatusCode)
        {
            return new(body, null, node);
        }

        var problem = ProblemOf(body);
        if (problem?.Outcome == OutcomeNames.Refused)
        {
            return new(null, problem.Code, node);
        }

        if (problem?.Outcome == OutcomeNames.Unreachable && !IsBehindLoadBalancer && !await IsReadyNowAsync(gateway).ConfigureAwait(false))
        {
            Count(_lost, "not ready"); // as after a freeze, when the node learns that the cluster has removed it
            return null;
        }

        var whole = $"{TimeProvider.System.GetUtcNow():HH:mm:ss.fff} from {gateway.Name}: {body}";
        Interlocked.CompareExchange(ref _firstUnwanted, whole, null);
        Count(_unwanted, problem is null ? $"{(int)response.StatusCode}" : $"{problem.Outcome} {problem.Reason}");
        return null;
    }

    private async Task<bool> IsReadyNowAsync(Gateway gateway)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromSeconds(1));
        await gateway.AskAsync(_http, patience.Token).ConfigureAwait(false);
        return gateway.IsReady;
    }

    private static Problem? ProblemOf(string body)
    {
        try
        {
            return JsonSerializer.Deserialize<Problem>(body, JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static void Count(ConcurrentDictionary<string, int> counts, string what) => counts.AddOrUpdate(what, 1, (_, count) => count + 1);

    private sealed record Answer(string? Json, string? Code, string Node);

    private sealed record Problem(string? Outcome, string? Reason, string? Code);
}
