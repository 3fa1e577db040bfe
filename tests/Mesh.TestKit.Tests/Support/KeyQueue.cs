using Mesh.Contracts;
using Mesh.Hosting;
using Mesh.Services;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.TestKit.Tests;

/// <summary>Lines calls up at a stored key. It watches the key's queue, so that the order of the calls is certain.</summary>
internal sealed class KeyQueue(MeshTestCluster cluster, string service, string key)
{
    private readonly KeyedHost _host = cluster.OwnerOf(service, key).Services.GetRequiredService<MeshRuntime>().Services.All
        .OfType<KeyedHost>().Single(host => host.Definition.Name == service);

    /// <summary>Waits until a time. A relative delay would never end if the test advanced the clock just before its start.</summary>
    public static Task DelayUntil(TimeProvider clock, DateTimeOffset time)
    {
        var now = clock.GetUtcNow();
        if (now >= time)
        {
            return Task.CompletedTask;
        }

        var delay = Task.Delay(time - now, clock);
        return clock.GetUtcNow() == now ? delay : DelayUntil(clock, time);
    }

    /// <summary>Starts a call that holds the key, and returns when its method runs.</summary>
    public T Hold<T>(Func<T> call)
        where T : Task
    {
        var answer = call();
        WaitUntil(() => _host.Activations.GetValueOrDefault(key) is { Handler.AwaitsStore: false } active
            && active.GetRunning() is { Kind: RequestKind.Call });
        return answer;
    }

    /// <summary>Starts a call, and returns when it waits in the key's queue or has been rejected.</summary>
    public T Add<T>(Func<T> call)
        where T : Task
    {
        var before = CountWaitingCalls();
        var answer = call();
        WaitUntil(() => CountWaitingCalls() > before || answer.IsCompleted);
        return answer;
    }

    private static void WaitUntil(Func<bool> condition) => Assert.True(SpinWait.SpinUntil(condition, TimeSpan.FromMinutes(1)));

    private int CountWaitingCalls() => _host.Activations[key].GetWaiting(int.MaxValue).Count(call => call.Kind == RequestKind.Call);
}
