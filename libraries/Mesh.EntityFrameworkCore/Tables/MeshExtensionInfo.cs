using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Mesh.EntityFrameworkCore.Tables;

/// <summary>Describes an extension that has no settings, so that all of its contexts share EF Core's internal services.</summary>
internal sealed class MeshExtensionInfo(IDbContextOptionsExtension extension, string name) : DbContextOptionsExtensionInfo(extension)
{
    public override bool IsDatabaseProvider => false;

    public override string LogFragment => $"Mesh{name} ";

    public override int GetServiceProviderHashCode() => 0;

    public override bool ShouldUseSameServiceProvider(DbContextOptionsExtensionInfo other) =>
        other.Extension.GetType() == Extension.GetType();

    public override void PopulateDebugInfo(IDictionary<string, string> debugInfo) => debugInfo[$"Mesh:{name}"] = "1";
}
