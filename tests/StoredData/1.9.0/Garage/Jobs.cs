using Mesh;

namespace Garage;

[MeshService("workshop")]
public interface IWorkshop
{
    Task Repair(string item, CancellationToken cancellationToken = default);

    Task Sync(string item, CancellationToken cancellationToken = default);

    Task Poll(int round);
}

public sealed class Workshop(Site site, IMesh mesh) : IWorkshop
{
    [MessageOptions(MaxAttempts = 2)]
    public async Task Repair(string item, CancellationToken cancellationToken)
    {
        site.Journal.Enqueue($"repair {item}");
        if (item == "endless" || (site.Name == "early" && item == "crashed"))
        {
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }

        if (site.IsDrill)
        {
            throw new IOException("A part is missing.");
        }
    }

    [MessageOptions(MaxAttempts = 2, UniqueOnlyWhileWaiting = true)]
    public async Task Sync(string item, CancellationToken cancellationToken)
    {
        site.Journal.Enqueue($"sync {item}");
        if (item == "slow")
        {
            await site.WaitAsync("sync", cancellationToken);
        }

        if (site.IsDrill)
        {
            throw new IOException("The catalog is offline.");
        }
    }

    /// <summary>The first round enqueues the job's own ID, and hangs, so that the successor is still waiting when the node crashes.</summary>
    public async Task Poll(int round)
    {
        if (round == 1 && site.IsDrill)
        {
            await mesh.SendAsync(messages =>
            {
                var job = messages.Job<IWorkshop>("poll");
                job.Cancel();
                job.Enqueue(workshop => workshop.Poll(2));
            });
        }

        site.Journal.Enqueue($"poll {round}");
        await Task.Delay(site.IsDrill ? Timeout.Infinite : 0);
    }
}

[MeshService("paint")]
public interface IPaintShop
{
    Task Paint(string color, string finish);
}

public sealed class PaintShop(Site site) : IPaintShop
{
    public async Task Paint(string color, string finish) => site.Journal.Enqueue($"paint {finish} {color}");
}

/// <summary>The contract of the sites that write the fixtures. It lacks a parameter, so those sites decline the job.</summary>
[MeshService("paint")]
public interface IEarlierPaintShop
{
    Task Paint(string color);
}

public sealed class EarlierPaintShop(Site site) : IEarlierPaintShop
{
    public async Task Paint(string color) => site.Journal.Enqueue($"paint {color}");
}

[MeshService("bay")]
public interface IBay
{
    Task Clear();

    Task Remind(string text);
}

public sealed class Bay(Site site, MeshKey key, IState<Notes> state, IMessages messages) : IBay
{
    public async Task Clear()
    {
        state.DeleteKey();
        messages.To<IBay>(key.Value).SendAfter(TimeSpan.Zero, bay => bay.Remind("after"));
    }

    [MessageOptions(MaxAttempts = 1)]
    public async Task Remind(string text)
    {
        site.Journal.Enqueue($"remind {key.Value} {text}");
        if (site.IsDrill)
        {
            throw new IOException("The bay is locked.");
        }
    }
}
