namespace Mesh.Gateway.Dashboard.Hosting;

/// <summary>Marks a route that serves only the dashboard's pages, and is not part of the API.</summary>
internal sealed class PageRoute
{
    private PageRoute()
    {
    }

    internal static PageRoute Instance { get; } = new();
}
