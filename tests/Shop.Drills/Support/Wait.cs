using System.Diagnostics;

namespace Shop.Drills.Support;

public static class Wait
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <summary>Polls until the condition holds. The default interval leaves the processors to the servers.</summary>
    public static async Task UntilAsync(string description, Func<Task<bool>> condition, int intervalMilliseconds = 200)
    {
        var waited = Stopwatch.StartNew();
        while (!await condition())
        {
            Assert.True(waited.Elapsed < Limit, $"Timed out while waiting until {description}.");
            await Task.Delay(intervalMilliseconds);
        }
    }
}
