using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>Fails the host's startup if the section <c>Mesh</c> gets a value after Mesh has read the section.</summary>
internal sealed class LateSettings
{
    /// <summary>Remembers the section as it is, and compares it when the host starts.</summary>
    /// <param name="builder">The host builder.</param>
    /// <param name="method">The method that reads the section, for errors.</param>
    public static void Refuse(IHostApplicationBuilder builder, string method)
    {
        var section = builder.Configuration.GetSection("Mesh");
        var read = section.AsEnumerable().ToLookup(setting => setting.Key, setting => setting.Value, StringComparer.OrdinalIgnoreCase);
        builder.Services.AddOptions<LateSettings>().Configure(_ => Compare()).ValidateOnStart();

        void Compare()
        {
            var late = section.AsEnumerable()
                .Where(setting => !string.IsNullOrEmpty(setting.Value) && !read[setting.Key].Contains(setting.Value))
                .Select(setting => $"The setting {setting.Key} has no effect, because it was set after {method}. Add its configuration source first.")
                .ToArray();
            if (late.Length > 0)
            {
                throw new MeshConfigurationException([.. late]);
            }
        }
    }
}
