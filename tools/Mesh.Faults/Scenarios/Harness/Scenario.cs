namespace Mesh.Faults.Scenarios;

/// <summary>A test that puts a cluster under load, causes one fault, and checks what was promised.</summary>
/// <param name="Row">Its row in the table of faults, with a letter where a row has several scenarios.</param>
/// <param name="Fault">What breaks, in a few words.</param>
/// <param name="Tier">When it runs.</param>
/// <param name="Needs">What it needs from the machine.</param>
/// <param name="Run">Runs it.</param>
internal sealed record Scenario(string Row, string Fault, Tier Tier, Needs Needs, Func<ScenarioContext, Task> Run)
{
    /// <summary>Whether its short form is one of the tests that run with every build.</summary>
    internal bool IsShort { get; init; }
}
