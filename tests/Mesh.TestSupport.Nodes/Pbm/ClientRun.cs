using Mesh.Pbm;

namespace Mesh.Tests.Support;

/// <summary>The result of running the pbm client in this process: its output and its exit code.</summary>
internal sealed record ClientRun(int ExitCode, string Output, string Error)
{
    public string[] Lines => Output.TrimEnd('\n').Split('\n');

    /// <summary>Runs a line, which is split at spaces. For values with spaces, pass the words instead.</summary>
    public static Task<ClientRun> Of(string line) => Of(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Runs a line whose output the test reads before it ends.</summary>
    public static Task<ClientRun> Of(string line, ReadAlong output, CancellationToken interrupted) =>
        Of(line.Split(' ', StringSplitOptions.RemoveEmptyEntries), output: output, interrupted: interrupted);

    public static async Task<ClientRun> Of(
        IReadOnlyList<string> args,
        TimeProvider? clock = null,
        StringWriter? output = null,
        string input = "",
        CancellationToken interrupted = default)
    {
        output ??= new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        using var typed = new StringReader(input);
        var client = new PbmClient(new Terminal(output, 80, colours: false), error, clock ?? new PatientClock()) { Input = typed };
        var exitCode = await client.RunAsync(args, interrupted);
        return new(exitCode, output.ToString(), error.ToString());
    }

    /// <summary>Asserts the exit code and that nothing was put out, and returns the error.</summary>
    public string ErrorOf(int exitCode)
    {
        Assert.Equal(this with { ExitCode = exitCode, Output = "" }, this);
        return Error;
    }

    /// <summary>Asserts the exit code, and that all that was written is one line of error that mentions the parts.</summary>
    public void AssertFailed(int exitCode, params string[] parts)
    {
        Assert.Matches(@"\Apbm: .*\n\z", ErrorOf(exitCode));
        Mentions.All(Error, parts);
    }

    /// <summary>Real time, in which limits that only a failure reaches are longer: this process runs many tests at once.</summary>
    private sealed class PatientClock : TimeProvider
    {
        private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);
        private static readonly TimeSpan Added = TimeSpan.FromMinutes(2);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime >= Shortest ? dueTime + Added : dueTime, period);
    }
}
