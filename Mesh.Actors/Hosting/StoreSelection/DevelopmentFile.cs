using Microsoft.Extensions.Configuration;

namespace Mesh.Hosting;

/// <summary>Reads the developer's settings, which a host in another environment, such as <c>Testing</c>, does not load.</summary>
internal static class DevelopmentFile
{
    public const string Name = "appsettings.Development.json";

    /// <summary>Returns the values in the file; none if the file is missing, or is so malformed that no application can use it.</summary>
    public static string[] ReadValues(string contentRoot)
    {
        var path = Path.Combine(contentRoot, Name);
        if (!File.Exists(path))
        {
            return [];
        }

        try
        {
            using var settings = new ConfigurationManager();
            settings.AddJsonFile(Path.GetFullPath(path));
            return [.. settings.AsEnumerable().Select(setting => setting.Value).OfType<string>().Where(value => value.Trim().Length > 0)];
        }
        catch (InvalidDataException)
        {
            return [];
        }
    }
}
