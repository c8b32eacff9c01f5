"""A program's output as it is sent to the server: in parts, and encrypted if it may be secret."""

from __future__ import annotations


def crypted(data: bytes, secret: str, offset: int) -> bytes:
    """Encrypts or decrypts. AES in counter mode keeps the offsets; each program has its own key."""
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes

    block, within = divmod(offset, 16)
    cipher = Cipher(algorithms.AES(bytes.fromhex(secret)), modes.CTR(block.to_bytes(16, "big")))
    return cipher.encryptor().update(bytes(within) + data)[within:]


def whole_characters(data: bytes) -> bytes:
    """Removes an incomplete UTF-8 character from the end."""
    for back in range(1, min(4, len(data)) + 1):
        byte = data[-back]
        if byte < 0x80:
            return data
        if byte >= 0xC0:
            needed = 2 if byte < 0xE0 else 3 if byte < 0xF0 else 4
            return data[:-back] if needed > back else data
    return data
