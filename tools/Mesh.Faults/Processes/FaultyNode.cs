using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Mesh.Faults.Networks;
using Mesh.Faults.Records;
using Mesh.Faults.Traffic;

namespace Mesh.Faults.Processes;

/// <summary>A node of a run. Its process can end and start again under the same name and address.</summary>
internal sealed partial class FaultyNode(int number, INodeNetwork network, NodeSetup setup, HttpClient http) : IAsyncDisposable
{
    private ChildProcess? _process;

    internal int Number { get; } = number;

    internal string Name { get; } = setup.Names?.Invoke(number) ?? $"node{number}";

    internal NodeAddress Address { get; } = network.AddressOf(number);

    /// <summary>The file in which it records what it runs.</summary>
    internal string RecordPath => Path.Combine(setup.Folder, $"{Number}.record");

    /// <summary>The file with its log.</summary>
    internal string OutputPath => Path.Combine(setup.Folder, $"{Number}.log");

    /// <summary>The build that it runs from its next start on.</summary>
    internal string Assembly { get; set; } = setup.Assembly;

    /// <summary>Whether its clock stands still while it is frozen.</summary>
    internal bool HasOwnClock => setup.Clock is not null;

    internal bool IsRunning => _process is { HasExited: false };

    internal int ProcessId => _process!.Id;

    /// <summary>The exit code of its process.</summary>
    internal int ExitCode => _process!.ExitCode;

    /// <summary>The exit code of the process before the last start; null if the node has not been restarted.</summary>
    internal int? PreviousExitCode { get; private set; }

    /// <summary>When it was last started, on the monotonic clock.</summary>
    internal long StartedAt { get; private set; }

    /// <summary>Sets an environment variable, from the node's next start on.</summary>
    internal void SetVariable(string name, string value) => setup = setup with { Variables = setup.Variables.SetItem(name, value) };

    /// <summary>Whether the next process gets a third of the usual share of busy processors.</summary>
    internal bool HasLowPriority { get; set; }

    /// <summary>Starts its process, and ends the previous one if it still runs.</summary>
    internal async Task StartAsync()
    {
        await DisposeAsync().ConfigureAwait(false);
        PreviousExitCode = _process?.ExitCode;
        string[] arguments = [Assembly, "node", .. setup.Arguments];
        var start = setup.Output is null && setup.Memory is null
            ? network.StartInfo(Number, SelfProcess.Program, arguments)
            : network.StartInfo(Number, "sh", ["-c", Script(), SelfProcess.Program, .. arguments]);
        if (HasLowPriority && OperatingSystem.IsLinux())
        {
            start = new("nice", ["-n", "5", start.FileName, .. start.ArgumentList]);
        }

        setup.Apply(start.Environment, Name, Address, RecordPath);
        StartedAt = Monotonic.Now;
        _process = ChildProcess.Start(setup.Container?.Wrap(start) ?? start, OutputPath);
    }

    /// <summary>Kills the process by SIGKILL.</summary>
    internal async Task KillAsync()
    {
        _process!.Send(Signal.Kill);
        await _process.EndsWithinAsync(TimeSpan.FromSeconds(10)).ConfigureAwait(false);
    }

    /// <summary>Freezes the process by SIGSTOP. If it has its own monotonic clock, that clock stops, as in a paused virtual machine.</summary>
    internal async Task FreezeAsync()
    {
        await _process!.StopAsync().ConfigureAwait(false);
        setup.Clock?.Stop();
    }

    /// <summary>Resumes the process by SIGCONT.</summary>
    internal void Resume()
    {
        setup.Clock?.Continue();
        _process!.Send(Signal.Continue);
    }

    /// <summary>Asks the process to end by SIGTERM.</summary>
    internal void Terminate() => _process!.Send(Signal.Terminate);

    /// <summary>Whether its process ends within this time.</summary>
    internal Task<bool> EndsWithinAsync(TimeSpan patience) => _process!.EndsWithinAsync(patience);

    internal Footprint? Footprint() => IsRunning ? Processes.Footprint.Of(ProcessId) : null;

    internal Task<bool> IsReadyAsync() => IsHealthyAsync("/health/ready");

    internal Task<bool> IsLiveAsync() => IsHealthyAsync("/health/live");

    /// <summary>Whether it says that it is starved, or is too slow to say anything.</summary>
    internal async Task<bool> IsStarvedAsync() =>
        await GetJsonAsync("/v1/members").ConfigureAwait(false) is not { } answer
        || answer.GetProperty("members").EnumerateArray().Any(member =>
            member.GetProperty("name").ValueEquals(Name)
            && member.TryGetProperty("doubt", out var doubt) && doubt.ValueKind == JsonValueKind.Number && doubt.GetInt32() > 1);

    /// <summary>
    /// Sends a few requests through its gateway, one after the other, and returns the longest time, whatever the answers are.
    /// </summary>
    internal async Task<TimeSpan> MeasureSlowestAsync(int requests)
    {
        var slowest = 0L;
        for (var key = 0; key < requests; key++)
        {
            var began = Monotonic.Now;
            if (await EchoAsync(key).ConfigureAwait(false) is null)
            {
                return TimeSpan.MaxValue;
            }

            slowest = Math.Max(slowest, Monotonic.Now - began);
        }

        return Monotonic.Duration(slowest);
    }

    /// <summary>Whether its gateway has a result for each of a few requests, most of which other nodes run.</summary>
    internal async Task<bool> AnswersAllAsync(int requests)
    {
        var answers = await Task.WhenAll(Enumerable.Range(0, requests).Select(EchoAsync)).ConfigureAwait(false);
        return answers.All(status => status == HttpStatusCode.OK);
    }

    /// <summary>Returns the JSON at a path of its gateway; null if it does not answer.</summary>
    internal async Task<JsonElement?> GetJsonAsync(string path)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri(Address.Gateway, path)).ConfigureAwait(false);
            if (!answer.IsSuccessStatusCode)
            {
                return null;
            }

            using var document = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync().ConfigureAwait(false));
            return document.RootElement.Clone();
        }
        catch (Exception fault) when (HttpFaults.IsUnanswered(fault) || fault is JsonException)
        {
            return null;
        }
    }

    /// <summary>Returns the headline of its dashboard; null if there is none.</summary>
    internal async Task<string?> HeadlineAsync()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, Address.Gateway);
        request.Headers.Accept.Add(new("text/html"));
        try
        {
            using var answer = await http.SendAsync(request).ConfigureAwait(false);
            var page = await answer.Content.ReadAsStringAsync().ConfigureAwait(false);
            return HeadlineElement().Match(page) is { Success: true } headline ? WebUtility.HtmlDecode(headline.Groups[1].Value) : null;
        }
        catch (Exception fault) when (HttpFaults.IsUnanswered(fault))
        {
            return null;
        }
    }

    /// <summary>Returns the digest and the member names of a service's ring, as this node reports them; null if it doesn't.</summary>
    internal async Task<RingSeen?> RingAsync(string service = "echo") =>
        await GetJsonAsync($"/v1/rings/{service}").ConfigureAwait(false) is { } ring
            ? new(
                ring.GetProperty("digest").GetString()!,
                [.. ring.GetProperty("members").EnumerateArray().Select(member => member.GetProperty("name").GetString()!)])
            : null;

    /// <summary>Returns a key's preference list as this node reports it, separated by commas; empty if it doesn't.</summary>
    internal async Task<string> PreferenceListAsync(string key) =>
        await GetJsonAsync($"/v1/routes/echo/{key}").ConfigureAwait(false) is { } route
            ? string.Join(',', route.GetProperty("preferenceList").EnumerateArray().Select(one => one.GetProperty("name").GetString()))
            : "";

    /// <summary>Sends a request through its gateway, and returns the status; null if there is no answer.</summary>
    private async Task<HttpStatusCode?> EchoAsync(int key)
    {
        using var payload = new StringContent("0"); // a number that no load uses
        try
        {
            using var answer = await http.PostAsync(new Uri(Address.Gateway, $"/v1/services/echo/key-{key}"), payload).ConfigureAwait(false);
            return answer.StatusCode;
        }
        catch (Exception fault) when (HttpFaults.IsUnanswered(fault))
        {
            return null;
        }
    }

    [GeneratedRegex("<h1 id=\"headline\"[^>]*>([^<]*)<")]
    private static partial Regex HeadlineElement();

    private string Script() =>
        (setup.Memory is { } memory ? $"echo $$ > {memory.Processes} && " : "")
        + "exec \"$0\" \"$@\""
        + (setup.Output is { } output ? $" > {output}" : "");

    /// <summary>Kills the process if it still runs.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
        {
            await _process.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<bool> IsHealthyAsync(string path)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri(Address.Gateway, path)).ConfigureAwait(false);
            return answer.StatusCode == HttpStatusCode.OK;
        }
        catch (Exception fault) when (HttpFaults.IsUnanswered(fault))
        {
            return false;
        }
    }
}
