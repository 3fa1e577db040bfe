using Mesh.Background;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit.Fixtures;

/// <summary>Declares the schedules of a test's nodes at once, so that the test cannot move its clock before they are stored.</summary>
internal static class TestSchedules
{
    public static Task DeclareAsync(IEnumerable<IServiceProvider> nodes, TimeSpan timeout) => TestDeadline.RunAsync(
        timeout, deadline => DeclareAsync(nodes, deadline), _ => $"Failed to declare the schedules within {timeout}. See event 2906 in the log.");

    public static async Task DeclareAsync(IEnumerable<IServiceProvider> nodes, TestDeadline deadline)
    {
        foreach (var declarer in nodes.Select(node => node.GetRequiredService<ScheduleDeclarer>()).Where(declarer => declarer.IsActive))
        {
            deadline.Awaited = "the declaration of the schedules";
            await deadline.WaitUntilNoneAsync(FindUndeclaredAsync).ConfigureAwait(false);

            async Task<string[]> FindUndeclaredAsync() =>
                declarer.IsOnStandby || await declarer.TryDeclareAllAsync(deadline.Token).ConfigureAwait(false)
                    ? []
                    : ["the declaration of the schedules"];
        }
    }
}
