namespace Mesh.Node.Startup;

/// <summary>Customizes nodes beyond their configuration; the fault suite uses it.</summary>
/// <param name="Safeguards">The safeguards of these nodes.</param>
/// <param name="Configure">Registers what the constructors of the program's own services need.</param>
internal sealed record NodeCustomization(Safeguards Safeguards, Action<IServiceCollection> Configure)
{
    /// <summary>Adds services that no configuration names.</summary>
    internal Action<MeshBuilder> AddServices { get; init; } = _ => { };

    /// <summary>No customization: all safeguards are on.</summary>
    internal static NodeCustomization None { get; } = new(Safeguards.All, _ => { });
}
