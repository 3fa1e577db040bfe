namespace Mesh.Kubelet;

/// <summary>Prints the result of each check, and counts them.</summary>
internal sealed class Report
{
    private int _passed;
    private int _failed;

    /// <summary>0 if no check failed.</summary>
    internal int ExitCode => _failed == 0 ? 0 : 1;

    /// <summary>Runs a check. It returns what it saw, and throws if that is not as expected.</summary>
    /// <returns>Whether it passed.</returns>
    internal async Task<bool> CheckAsync(string name, Func<Task<string>> check)
    {
        try
        {
            var seen = await check();
            _passed++;
            Console.WriteLine($"ok      {name}{(seen.Length > 0 ? $": {seen}" : "")}");
            return true;
        }
        catch (Exception fault) // whatever it is, the other checks still say something
        {
            _failed++;
            var text = fault is Failure ? fault.Message : fault.ToString();
            Console.WriteLine($"FAILED  {name}\n        {text.ReplaceLineEndings("\n        ")}");
            return false;
        }
    }

    internal void Tell() => Console.WriteLine($"{_passed} passed, {_failed} failed");
}

/// <summary>Something is not as expected.</summary>
internal sealed class Failure(string message) : Exception(message)
{
    internal static void ThrowIfAny(IEnumerable<string> faults)
    {
        var text = string.Join('\n', faults);
        ThrowUnless(text.Length == 0, text);
    }

    internal static void ThrowUnless(bool holds, string message)
    {
        if (!holds)
        {
            throw new Failure(message);
        }
    }
}
