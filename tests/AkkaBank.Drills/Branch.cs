using System.Diagnostics;
using System.Text.Json.Nodes;
using Shop.Drills.Support;

namespace AkkaBank.Drills;

/// <summary>One process of the unchanged sample. Its node has the name of the branch.</summary>
public sealed class Branch(string name, string database, string logDirectory) : IAsyncDisposable
{
    /// <summary>The nodes share one machine, so they use the workstation GC. The package Mesh.Actors also turns spinning off.</summary>
    private static readonly Dictionary<string, string> RuntimeSettings = new()
    {
        ["DOTNET_gcServer"] = "0",
        ["DOTNET_ThreadPool_UnfairSemaphoreSpinLimit"] = "0",
    };

    private readonly HttpClient _http = new() { BaseAddress = new($"http://127.0.0.1:{Ports.Next()}") };
    private readonly int _pbmPort = Ports.Next();

    private ChildProcess? _process;
    private long _cashTaken;

    public string Name => name;

    public ChildProcess Process => _process ?? throw new InvalidOperationException($"{name} is not running.");

    /// <summary>The sum of all deposits that the drill has sent to this branch.</summary>
    public long CashTaken => Interlocked.Read(ref _cashTaken);

    public async Task StartAsync()
    {
        await KillAsync();
        _process = new(Path.Combine(logDirectory, $"{name}.log"),
        [
            "dotnet", typeof(Teller).Assembly.Location, "--contentRoot", AppContext.BaseDirectory, "--urls", $"{_http.BaseAddress}",
            $"--Branch={name}", $"--ConnectionStrings:bank={database}", $"--Petabridge:Cmd:Port={_pbmPort}",
            $"--Mesh:Node:Name={name}", "--Mesh:Node:Hostname=127.0.0.1", $"--Mesh:Node:Port={Ports.Next()}", $"--Mesh:Node:DataPort={Ports.Next()}",
            "--Logging:Console:FormatterName=simple", "--Logging:Console:FormatterOptions:TimestampFormat=HH:mm:ss.fff ",
        ], RuntimeSettings);
        await Wait.UntilAsync($"{name} is ready", () => AnswersAsync("/mesh/health/ready"));
        await Wait.UntilAsync($"the cash book of {name} has recovered", () => AnswersAsync("/cash"));
    }

    public async Task KillAsync() => await (Interlocked.Exchange(ref _process, null)?.DisposeAsync() ?? default);

    /// <summary>Gives the deposits to the teller, which sends all of them to the route at once.</summary>
    public async Task<Balance[]> PayInAsync(Deposit[] deposits)
    {
        Interlocked.Add(ref _cashTaken, deposits.Sum(deposit => deposit.Amount));
        using var response = await _http.PostAsJsonAsync("/deposits", deposits);
        Assert.True(response.IsSuccessStatusCode, $"{name} answered {response.StatusCode}: {await response.Content.ReadAsStringAsync()}");
        return (await response.Content.ReadFromJsonAsync<Balance[]>())!;
    }

    public async Task<Balance> GetBalanceAsync(string account) => (await _http.GetFromJsonAsync<Balance>($"/accounts/{account}"))!;

    public async Task<Cash> GetCashAsync() => (await _http.GetFromJsonAsync<Cash>("/cash"))!;

    public async Task<Totals> GetTotalsAsync() => (await _http.GetFromJsonAsync<Totals>("/ledger"))!;

    /// <summary>Returns the node to which <c>pbm mesh explain</c> routes an account, and all nodes of the ring.</summary>
    public async Task<(string? Node, string?[] Ring)> ExplainAsync(string account)
    {
        var explanation = JsonNode.Parse(await RunPbmAsync("mesh", "explain", "account", account, "--json"))!;
        return ((string?)explanation["chosen"], [.. explanation["preferenceList"]!.AsArray().Select(node => (string?)node!["name"])]);
    }

    /// <summary>Runs <c>pbm</c> against this node, and returns its output.</summary>
    public async Task<string> RunPbmAsync(params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, "pbm.dll"), $"127.0.0.1:{_pbmPort}", .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var pbm = System.Diagnostics.Process.Start(start)!;
        var output = string.Concat(await Task.WhenAll(pbm.StandardOutput.ReadToEndAsync(), pbm.StandardError.ReadToEndAsync()));
        await pbm.WaitForExitAsync();
        Assert.True(pbm.ExitCode == 0, $"pbm {string.Join(' ', arguments)} exited with code {pbm.ExitCode}: {output}");
        return output;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _http.Dispose();
    }

    private async Task<bool> AnswersAsync(string path)
    {
        Assert.True(Process.ExitCode is null, $"{name} exited with code {Process.ExitCode}. Its log is in {logDirectory}.");
        try
        {
            using var response = await _http.GetAsync(path);
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }
}
