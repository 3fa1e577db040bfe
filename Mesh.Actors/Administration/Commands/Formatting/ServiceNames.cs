namespace Mesh.Administration;

/// <summary>Error text for services that no member offers.</summary>
internal static class ServiceNames
{
    /// <summary>Says that no member offers the service, and lists the services that exist.</summary>
    public static string Unknown(string service, IMeshState state)
    {
        var names = state.View.Services.Keys.Order(StringComparer.Ordinal).ToArray();
        return names is []
            ? $"No member offers the service \"{service}\". The cluster has no services."
            : $"No member offers the service \"{service}\". Available services: {string.Join(", ", names)}.";
    }
}
