namespace Mesh.Node.Cli;

/// <summary>The environment of the command line, which tests replace.</summary>
/// <param name="Out">Receives the output.</param>
/// <param name="Error">Receives the errors.</param>
/// <param name="Environment">Returns a variable's value, or null when it is unset.</param>
internal sealed record CommandEnvironment(TextWriter Out, TextWriter Error, Func<string, string?> Environment)
{
    /// <summary>The names of all variables that are set.</summary>
    internal IEnumerable<string> Variables { get; init; } = [];

    /// <summary>Whether standard output is a terminal.</summary>
    internal bool IsTerminal { get; init; }

    /// <summary>How long <c>--health</c> waits for the node's answer.</summary>
    internal TimeSpan HealthTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>The environment of this process. Console output, the log included, can get lost without ending the process.</summary>
    internal static CommandEnvironment OfThisProcess { get; } = OfTheConsole();

    private static CommandEnvironment OfTheConsole()
    {
        Console.SetOut(new LossyWriter(Console.Out));
        Console.SetError(new LossyWriter(Console.Error));
        return new(Console.Out, Console.Error, System.Environment.GetEnvironmentVariable)
        {
            Variables = [.. System.Environment.GetEnvironmentVariables().Keys.Cast<string>()],
            IsTerminal = !Console.IsOutputRedirected,
        };
    }
}
