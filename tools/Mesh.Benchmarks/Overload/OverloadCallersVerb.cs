using System.CommandLine;
using System.Diagnostics;
using Mesh.Benchmarks.Cli;
using Mesh.Benchmarks.Contenders.Postgres;
using Mesh.Benchmarks.Processes;
using Mesh.Benchmarks.Reports;

namespace Mesh.Benchmarks.Overload;

/// <summary><c>overload callers</c>: bursts to a new replica, and then overload from HTTP callers that leave after two seconds.</summary>
internal static class OverloadCallersVerb
{
    private const int BurstCalls = 1_000;

    private static readonly Option<string> Methods = Options.List(
        "--methods", $"Any of {string.Join(", ", CallersMethod.All.Select(method => method.Name))}, or none.", "await-50,await-700,compute,commit");

    private static readonly Option<string> Loads = Options.List("--loads", "Multiples of the capacity.", "1.5,4,10");
    private static readonly Option<string> Tokens = Options.List("--tokens", "Whether the endpoint passes its cancellation token.", "true,false");
    private static readonly Option<double> Seconds = Options.Seconds("--seconds", "The duration of each overload.", 15);
    private static readonly Option<int> MinThreads = Options.Number("--min-threads", "The server's minimum of threads, as in the template.", 32);
    private static readonly Option<FileInfo?> Document = Options.Document();

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        Methods.Validators.Add(Options.All("--methods", name => name == "none" || CallersMethod.All.Any(method => method.Name == name), "a method"));
        Loads.Validators.Add(Options.All("--loads", text => double.TryParse(text, out var load) && load > 0, "a number above zero"));
        Tokens.Validators.Add(Options.All("--tokens", text => bool.TryParse(text, out _), "true or false"));
        var command = new Command("callers", "Bursts, and overload from HTTP callers that leave after 2 s.")
        {
            Methods, Loads, Tokens, Seconds, MinThreads, Document,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static async Task<int> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        using var database = new ClusterDatabase("callers");
        using var process = StartServer(database.ConnectionString, result.GetValue(MinThreads));
        try
        {
            var server = new Uri(await process.StandardOutput.ReadLineAsync(cancellationToken) ?? throw new IOException("The server has exited."));
            var bursts = await MeasureBurstsAsync(server, cancellationToken);
            database.Execute(CallersServer.DelayCommitsSql);
            var overloads = await MeasureOverloadsAsync(server, result, cancellationToken);
            return Report.Write(
                new(["# Impatient callers", "", .. Surroundings.Lines(), "", .. bursts, "", .. overloads], IsWhole: true), result.GetValue(Document));
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
        }
    }

    private static Process StartServer(string connectionString, int minThreads)
    {
        var port = FreePorts.Next(3);
        var start = LocalProgram.StartInfo([CallersServer.Verb]);
        (start.RedirectStandardInput, start.RedirectStandardOutput) = (true, true);
        start.Environment["MIN_THREADS"] = $"{minThreads}";
        start.Environment["MESH_CLUSTER_POSTGRES"] = connectionString;
        start.Environment["MESH_HOSTNAME"] = "127.0.0.1";
        start.Environment["MESH_PORT"] = $"{port}";
        start.Environment["MESH_DATA_PORT"] = $"{port + 1}";
        start.Environment["MESH_PBM_PORT"] = $"{port + 2}";
        return Process.Start(start)!;
    }

    /// <summary>The first burst has the first calls of the process.</summary>
    private static async Task<List<string>> MeasureBurstsAsync(Uri server, CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = server };
        List<string> lines = [.. Report.Head($"Burst of {BurstCalls:N0} quick calls", "Keys", "Failed", "Seconds")];
        (string Service, int Keys)[] bursts =
            [(CallersServer.Stored, BurstCalls), (CallersServer.Stored, 1), (CallersServer.Unshared, 1), (CallersServer.Stateless, BurstCalls)];
        foreach (var (service, keys) in bursts)
        {
            var watch = Stopwatch.StartNew();
            var failed = await http.GetStringAsync(new Uri($"/burst/{service}/{keys}/{BurstCalls}", UriKind.Relative), cancellationToken);
            lines.Add(Report.Row(service, $"{keys:N0}", failed, $"{watch.Elapsed.TotalSeconds:N1}"));
        }

        return lines;
    }

    private static async Task<List<string>> MeasureOverloadsAsync(Uri server, ParseResult result, CancellationToken cancellationToken)
    {
        var shapes =
            from method in CallersMethod.All
            where result.GetValue(Methods)!.Split(',').Contains(method.Name)
            from token in result.GetValue(Tokens)!.Split(',')
            select (Method: method, HasToken: bool.Parse(token));
        List<string> lines =
        [
            .. Report.Head(
                "Method", "Token", "Load", "Capacity/s", "Replies/s", "Share", "99%, s", "99% from second 5, s", "Unanswered", "Median 2 s later, s"),
        ];

        foreach (var group in shapes.GroupBy(shape => shape.Method.OnlyAwaits ? default : shape))
        {
            foreach (var load in result.GetValue(Loads)!.Split(',').Select(text => double.Parse(text, null)))
            {
                lines.AddRange(await Task.WhenAll(group.Select(async shape =>
                {
                    using var callers = new ImpatientCallers(server, shape.Method, shape.HasToken);
                    var sample = await callers.MeasureAsync(load, result.GetValue(Seconds), cancellationToken);
                    return Report.Row(
                        shape.Method.Name,
                        shape.HasToken ? "Yes" : "No",
                        $"{load}",
                        $"{sample.Capacity:N1}",
                        $"{sample.Rate:N1}",
                        $"{100 * sample.Rate / sample.Capacity:N0}%",
                        $"{sample.Percentile99:N2}",
                        $"{sample.SettledPercentile99:N2}",
                        $"{sample.Others:N0}",
                        $"{sample.MedianAfter:N2}");
                })));
            }
        }

        return lines;
    }
}
