using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Hosting;

/// <summary>Runs each <see cref="IMeshStartup"/> of the DLLs in the folder <c>services</c>.</summary>
internal static class ServiceFolder
{
    /// <summary>Adds what they have to a node.</summary>
    /// <exception cref="MeshConfigurationException">One of them fails; names it.</exception>
    internal static void Configure(MeshBuilder mesh, IServiceCollection services) => Configure(ServiceTypes.ServicesFolder, mesh, services);

    internal static void Configure(string folder, MeshBuilder mesh, IServiceCollection services)
    {
        if (!Directory.Exists(folder))
        {
            return;
        }

        foreach (var file in Directory.EnumerateFiles(folder, "*.dll").Where(HasStartup).Order(StringComparer.Ordinal))
        {
            try
            {
                foreach (var startup in StartupsOf(ServiceTypes.Load(AssemblyName.GetAssemblyName(file))))
                {
                    startup.Configure(mesh, services);
                }
            }
            catch (Exception fault) // it is somebody else's code
            {
                var cause = fault is TargetInvocationException { InnerException: { } inner } ? inner : fault;
                throw new MeshConfigurationException([$"Failed to add the services of {file}: {cause.GetType().Name}: {cause.Message}"]);
            }
        }
    }

    private static IEnumerable<IMeshStartup> StartupsOf(Assembly assembly) => assembly.GetExportedTypes()
        .Where(type => type is { IsClass: true, IsAbstract: false } && type.IsAssignableTo(typeof(IMeshStartup)))
        .Select(type => (IMeshStartup)Activator.CreateInstance(type)!);

    /// <summary>
    /// Whether an assembly names <see cref="IMeshStartup"/>. Others are not loaded before they are needed: they may lack what they refer to.
    /// </summary>
    private static bool HasStartup(string file)
    {
        try
        {
            using var stream = File.OpenRead(file);
            using var image = new PEReader(stream);
            return image.HasMetadata
                && image.GetMetadataReader() is var metadata
                && metadata.TypeReferences.Select(metadata.GetTypeReference).Any(type =>
                    metadata.StringComparer.Equals(type.Name, nameof(IMeshStartup))
                    && metadata.StringComparer.Equals(type.Namespace, typeof(IMeshStartup).Namespace!));
        }
        catch (Exception fault) when (fault is BadImageFormatException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
