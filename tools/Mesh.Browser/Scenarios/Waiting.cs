using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace Mesh.Browser.Scenarios;

/// <summary>Waits for a state of real nodes.</summary>
internal static class Waiting
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    /// <summary>Fails the check, with what was seen last or else with the condition, if the condition does not become true.</summary>
    internal static async Task UntilAsync(
        Func<Task<bool>> condition, Func<string>? seen = null, [CallerArgumentExpression(nameof(condition))] string text = "")
    {
        var waited = Stopwatch.StartNew();
        while (!await condition())
        {
            CheckFailedException.ThrowUnless(waited.Elapsed < Patience, $"not within {Patience}: {seen?.Invoke() ?? text}");
            await Task.Delay(TimeSpan.FromMilliseconds(200));
        }
    }
}
