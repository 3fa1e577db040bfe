namespace Mesh.Keys;

/// <summary>Decides how long the <see cref="EmptyKeySweep"/> pauses. Pure.</summary>
/// <remarks>The pauses grow with the number of a service's nodes, so that those nodes together read as fast as one node alone.</remarks>
internal static class EmptyKeyPace
{
    private static readonly TimeSpan PagePause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MinPassPause = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan MaxPassPause = TimeSpan.FromDays(7);
    private static readonly TimeSpan PassPausePerPage = TimeSpan.FromSeconds(20);

    /// <summary>Returns the pause between two pages of a service that has this many nodes.</summary>
    public static TimeSpan GetPagePause(int nodes) => PagePause * nodes;

    /// <summary>Returns the pause after a pass, from the number of pages and nodes of each service.</summary>
    public static TimeSpan GetPassPause(IEnumerable<(int Pages, int Nodes)> services)
    {
        var pages = services.Sum(service => (long)service.Pages * service.Nodes);
        return new(Math.Clamp(pages * PassPausePerPage.Ticks, MinPassPause.Ticks, MaxPassPause.Ticks));
    }
}
