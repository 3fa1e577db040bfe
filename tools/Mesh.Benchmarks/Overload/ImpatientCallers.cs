using System.Diagnostics;
using System.Net;

namespace Mesh.Benchmarks.Overload;

/// <summary>What the callers of one method have got at one load.</summary>
/// <param name="Capacity">The replies per second without overload, just before the load.</param>
/// <param name="Rate">The replies per second during the overload.</param>
/// <param name="Percentile99">Of the seconds until a reply, a rejection, or the caller's timeout.</param>
/// <param name="SettledPercentile99">The same, for the calls that were sent from the fifth second of the overload.</param>
/// <param name="Others">The calls during the overload that got neither a reply nor status 429 with <c>Retry-After</c>.</param>
/// <param name="MedianAfter">The median seconds of the calls that were sent from 2 s after the overload.</param>
internal sealed record CallersSample(double Capacity, double Rate, double Percentile99, double SettledPercentile99, int Others, double MedianAfter);

/// <summary>HTTP callers of one method that leave after two seconds.</summary>
internal sealed class ImpatientCallers(Uri server, CallersMethod method, bool hasToken) : IDisposable
{
    private const double SettlingSeconds = 2;
    private const double StartOfFifthSecond = 4;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = server, Timeout = TimeSpan.FromSeconds(2) };
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    private enum Ending
    {
        Replied,
        Rejected,
        Other,
    }

    private double Now => _clock.Elapsed.TotalSeconds;

    /// <summary>Measures the capacity, sends a multiple of it at random times, and then sends half of it.</summary>
    internal async Task<CallersSample> MeasureAsync(double load, double seconds, CancellationToken cancellationToken)
    {
        var capacity = await MeasureCapacityAsync(seconds / 4);
        var (random, calls) = (new Random(7), new List<Task<Call>>());
        var start = Now;
        var end = start + seconds;
        for (var due = start; due < end + (2 * SettlingSeconds); due -= Math.Log(1 - random.NextDouble()) / capacity / (due < end ? load : 0.5))
        {
            await Task.Delay(TimeSpan.FromSeconds(Math.Max(0, due - Now)), cancellationToken);
            calls.Add(SendAsync(random.Next(method.Keys), due));
        }

        var ended = await Task.WhenAll(calls);
        var during = Array.FindAll(ended, call => call.SentAt < end);
        var countedFrom = start + Math.Min(SettlingSeconds, seconds / 2);
        var replies = ended.Count(call => call.Ending == Ending.Replied && call.EndedAt >= countedFrom && call.EndedAt < end);
        return new(
            capacity,
            replies / (end - countedFrom),
            GetPercentile(during, 0.99),
            GetPercentile(during.Where(call => call.SentAt >= start + StartOfFifthSecond), 0.99),
            during.Count(call => call.Ending == Ending.Other),
            GetPercentile(ended.Where(call => call.SentAt >= end + SettlingSeconds), 0.5));
    }

    public void Dispose() => _http.Dispose();

    private static double GetPercentile(IEnumerable<Call> calls, double share)
    {
        double[] seconds = [.. calls.Select(call => call.EndedAt - call.SentAt).Order()];
        return seconds.Length == 0 ? double.NaN : seconds[(int)(seconds.Length * share)];
    }

    /// <summary>Keeps the keys or the processors busy, with two calls for each.</summary>
    private async Task<double> MeasureCapacityAsync(double seconds)
    {
        var lanes = method.ComputeMilliseconds > 0 ? Math.Min(method.Keys, 2 * Environment.ProcessorCount) : method.Keys;
        var start = Now;
        var replies = await Task.WhenAll(Enumerable.Range(0, 2 * lanes).Select(async caller =>
        {
            var count = 0;
            for (var key = caller % lanes; Now < start + seconds; key = (key + lanes) % method.Keys)
            {
                count += (await SendAsync(key, Now)).Ending == Ending.Replied ? 1 : 0;
            }

            return count;
        }));
        return Math.Max(1, replies.Sum()) / (Now - start);
    }

    private async Task<Call> SendAsync(int key, double due)
    {
        try
        {
            using var response = await _http.GetAsync(new Uri(method.GetPath(key, hasToken), UriKind.Relative));
            var isRejected = response is { StatusCode: HttpStatusCode.TooManyRequests, Headers.RetryAfter: not null };
            return new(due, Now, response.IsSuccessStatusCode ? Ending.Replied : isRejected ? Ending.Rejected : Ending.Other);
        }
        catch (Exception exception) when (exception is OperationCanceledException or HttpRequestException)
        {
            return new(due, Now, Ending.Other);
        }
    }

    private readonly record struct Call(double SentAt, double EndedAt, Ending Ending);
}
