using Microsoft.Playwright;

namespace Mesh.Browser.Scenarios;

/// <summary>Prints the result of each check, and counts them.</summary>
internal sealed class Report
{
    private int _passed;
    private int _failed;

    /// <summary>0 if no check failed.</summary>
    internal int ExitCode => _failed == 0 ? 0 : 1;

    /// <summary>Runs a check. It returns what it saw, and throws if that is not as expected.</summary>
    internal async Task CheckAsync(string name, Func<Task<string>> check)
    {
        try
        {
            var seen = await check();
            _passed++;
            Console.WriteLine($"ok      {name}{(seen.Length > 0 ? $": {seen}" : "")}");
        }
        catch (Exception fault) when (fault is CheckFailedException or PlaywrightException or TimeoutException or OperationCanceledException)
        {
            _failed++;
            Console.WriteLine($"FAILED  {name}: {fault.Message.ReplaceLineEndings("\n        ")}");
        }
    }

    internal void Tell() => Console.WriteLine($"{_passed} passed, {_failed} failed");
}

/// <summary>Something is not as expected.</summary>
internal sealed class CheckFailedException(string message) : Exception(message)
{
    internal static void ThrowUnless(bool holds, string message)
    {
        if (!holds)
        {
            throw new CheckFailedException(message);
        }
    }
}
