using System.IO.Hashing;
using System.Reflection;
using System.Runtime.Loader;
using System.Text;

namespace Mesh.Workflows;

/// <summary>Identifies the code of a workflow, so that a replay can tell a deployment from code that is not deterministic.</summary>
internal static class BuildId
{
    /// <summary>Hashes the name of the class, its assembly, and the application's assemblies that this assembly references.</summary>
    public static string Create(Type workflow)
    {
        var references = workflow.Assembly.GetReferencedAssemblies()
            .Where(name => name.Name?.Split('.')[0] is not ("System" or "Microsoft" or "netstandard" or "mscorlib"))
            .Select(name => FindModuleId(workflow.Assembly, name));
        var text = string.Join(' ', references.Prepend(workflow.Module.ModuleVersionId).Select(id => $"{id}").Prepend(workflow.FullName));
        return Convert.ToHexStringLower(XxHash3.Hash(Encoding.UTF8.GetBytes(text)));
    }

    private static Guid FindModuleId(Assembly owner, AssemblyName name)
    {
        try
        {
            return (AssemblyLoadContext.GetLoadContext(owner) ?? AssemblyLoadContext.Default).LoadFromAssemblyName(name).ManifestModule.ModuleVersionId;
        }
        catch (Exception exception) when (exception is IOException or BadImageFormatException)
        {
            return Guid.Empty; // a reference that is needed only to compile
        }
    }
}
